package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.history.Promotion;
import io.lockstep.jepsen.history.SiteRestore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Injects the faults of a schedule on one thread. Steps come one after the other, and the inner faults of a step begin
 * and end while its own fault lasts. No other thread may inject faults meanwhile.
 */
public final class Nemesis {
    /**
     * How long a cluster may take to accept writes again: after any fault, and during a fault that spares a majority.
     */
    public static final Duration RECOVERY = Duration.ofSeconds(60);

    /**
     * The minimum time between a recovery and the next fault, even if the run is behind schedule. Clients need it to
     * write data that the next fault could lose.
     */
    private static final long QUIET_MILLIS = 1_500;

    /** How much longer a fault may last, so that a client's write gets through. */
    private static final Duration CLIENT_WRITE = Duration.ofSeconds(15);

    private static final long POLL_MILLIS = 100;
    private static final long QUIET_POLL_MILLIS = 20;

    private final Cluster cluster;
    private final FaultSchedule schedule;
    private final Consumer<FaultRecord> done;
    private final LongPredicate clientWroteSince;
    private final List<Promotion> promotions = new ArrayList<>();
    private final List<SiteRestore> restores = new ArrayList<>();
    private final List<FaultProgress> progress = new ArrayList<>();
    private final List<WritePause> writePauses = new ArrayList<>();
    private boolean hasAwaitedClient;

    /** Is notified on the nemesis thread just after a fault has begun, and again just before it is undone. */
    public interface EdgeListener {
        /** @param kind the kind of the step, also at the edges of its inner faults */
        void onEdge(FaultKind kind, long nanos);
    }

    /**
     * @param done receives each fault when its step is over, on the nemesis thread
     * @param clientWroteSince whether a client has sent a write after this {@link System#nanoTime}, and got it
     *     acknowledged
     */
    public Nemesis(
            Cluster cluster, FaultSchedule schedule, Consumer<FaultRecord> done, LongPredicate clientWroteSince) {
        this.cluster = cluster;
        this.schedule = schedule;
        this.done = done;
        this.clientWroteSince = clientWroteSince;
    }

    /**
     * Runs the schedule, and blocks until it is over. Stops early after an outage, because more faults would show
     * nothing.
     */
    public void run(long originNanos) {
        run(originNanos, () -> false, (kind, nanos) -> {});
    }

    /** Like {@link #run(long)}, but begins no further fault once the clients have ended. */
    public void run(long originNanos, BooleanSupplier clientsEnded, EdgeListener listener) {
        for (FaultSchedule.Step step : schedule.steps()) {
            long quietMillis = Math.max(QUIET_MILLIS, step.atMillis() - (System.nanoTime() - originNanos) / 1_000_000);
            if (Wait.until(Duration.ofMillis(quietMillis), QUIET_POLL_MILLIS, clientsEnded)) {
                return;
            }
            List<FaultRecord> faults = carryOut(step, clientsEnded, nanos -> listener.onEdge(step.kind(), nanos));
            faults.forEach(done);
            if (faults.stream()
                    .anyMatch(fault ->
                            fault.recoveryMillis() < 0 || !fault.outage().isEmpty())) {
                return;
            }
        }
    }

    /** Returns the promotions of a site that the faults have requested so far. */
    public List<Promotion> promotions() {
        return List.copyOf(promotions);
    }

    /** Returns the restores of a sharing site that the faults have made so far. */
    public List<SiteRestore> restores() {
        return List.copyOf(restores);
    }

    /** Returns what each slow fault has cost so far. */
    public List<FaultProgress> progress() {
        return List.copyOf(progress);
    }

    /** Returns the pauses of writes that the faults have measured so far. */
    public List<WritePause> writePauses() {
        return List.copyOf(writePauses);
    }

    /** Heals the network, and resumes or starts every node. Returns the problems. */
    public static List<String> undoEverything(Cluster cluster) throws IOException {
        ProblemList network = cluster.healNetwork();
        for (int node : cluster.nodes()) {
            cluster.resume(List.of(node)); // this fails for nodes that are not paused, which is fine
        }
        ProblemList problems = network.and(cluster.start(cluster.nodes()));
        if (cluster.hasStandby()) {
            problems = problems.and(cluster.standby().siteLink().restore())
                    .and(new ProblemList(undoEverything(cluster.standby().cluster())));
        }
        return problems.messages();
    }

    /** Returns the record of the step's fault, and then those of its inner faults. */
    private List<FaultRecord> carryOut(FaultSchedule.Step step, BooleanSupplier clientsEnded, LongConsumer onEdge) {
        Injection outer = new Injection(cluster, step, onEdge);
        outer.begin();
        // The compaction is created now, to learn what the copy has seen. It comes last, when the copy has missed most.
        Map<Boolean, List<Injection>> comesLast = step.inner().stream()
                .map(inner -> new Injection(cluster, inner, onEdge))
                .filter(Injection::isApplicable)
                .collect(Collectors.partitioningBy(inner -> inner.kind() == FaultKind.COMPACT_UNSEEN));
        List<Injection> injected = new ArrayList<>(List.of(outer));
        injected.addAll(injectInTurn(comesLast.getOrDefault(false, List.of()), clientsEnded));
        if (outer.sustain() && !hasAwaitedClient) {
            awaitClientWrite(outer.beganNanos());
        }
        injected.addAll(injectInTurn(comesLast.getOrDefault(true, List.of()), clientsEnded));
        outer.end();
        promotions.addAll(outer.fault().promotions());
        restores.addAll(outer.fault().restores());
        progress.addAll(outer.fault().progress());
        writePauses.addAll(outer.fault().writePauses());
        // Waiting for the recovery from an inner fault any earlier would prolong the outer one.
        long recoveryMillis = awaitRecovery(outer.endedNanos());
        return injected.stream().map(each -> each.record(recoveryMillis)).toList();
    }

    /** Returns the faults that had their turn before the clients ended. */
    private static List<Injection> injectInTurn(List<Injection> faults, BooleanSupplier clientsEnded) {
        int done = 0;
        while (done < faults.size() && !clientsEnded.getAsBoolean()) {
            Injection fault = faults.get(done++);
            fault.begin();
            fault.sustain();
            fault.end();
        }
        return faults.subList(0, done);
    }

    /**
     * Prolongs a fault until a client's write succeeds. A run needs one such write to prove anything, and on a busy
     * machine the election alone can outlast the planned fault.
     */
    private void awaitClientWrite(long beganNanos) {
        hasAwaitedClient = true;
        Wait.until(CLIENT_WRITE, POLL_MILLIS, () -> clientWroteSince.test(beganNanos));
    }

    /** Returns the nodes' names for a report, such as "n1 n3". */
    static String names(Collection<Integer> nodes) {
        return nodes.isEmpty()
                ? "no single node"
                : nodes.stream().map(node -> "n" + node).collect(Collectors.joining(" "));
    }

    /** Waits until the cluster works again, however slow the machine is. Returns the time it took, or -1 on timeout. */
    private long awaitRecovery(long endedNanos) {
        ProblemList missing = cluster.awaitService(RECOVERY);
        return missing.isEmpty() ? (System.nanoTime() - endedNanos) / 1_000_000 : -1;
    }
}
