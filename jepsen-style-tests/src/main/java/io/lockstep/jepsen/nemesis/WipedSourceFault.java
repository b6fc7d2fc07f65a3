package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.ClientPortFirewall;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeBackup;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.jepsen.client.CallException;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.client.Parallel;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.workload.StandbyWorkload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The leading site loses all disks, and comes back as an empty store with its old addresses and cluster id. That store
 * is written to until it has passed the standby's revision, and the standby must copy nothing from it. Then the site is
 * restored from a backup of its old disks.
 */
final class WipedSourceFault implements Fault {
    /**
     * The time limit for writing to the empty store. It may never reach the standby's revision if a promotion has
     * skipped many revisions.
     */
    private static final Duration MAX_WRITING = Duration.ofSeconds(10);

    private static final int WRITERS = 8;
    private static final int REVISIONS_AHEAD = 20;
    /** The write to the empty store. If the standby copied it, the checkers would find a value that no client wrote. */
    private static final Action FOREIGN = new Action.Write(StandbyWorkload.SOME_KEY, "of another store");

    private final Cluster cluster;
    private final Cluster standby;
    private final List<Integer> nodes;
    /** The revision that the empty store has reached. */
    private long written;

    private @Nullable NodeBackup backup;

    WipedSourceFault(Cluster cluster, List<Integer> nodes) {
        this.cluster = cluster;
        this.standby = cluster.standby().cluster();
        this.nodes = nodes;
    }

    @Override
    public ProblemList begin() throws IOException {
        // Wait until the standby has received something. An empty standby would follow any store, since it has no
        // change that a source could lack.
        ProblemList received = ClusterFaults.retryWithin(
                Nemesis.RECOVERY, "the standby has received nothing", () -> StandbyFaults.revision(standby) > 1);
        ProblemList killed = cluster.kill(nodes);
        backup = NodeBackup.newestOfStopped(cluster);
        return received.and(killed).and(SiteOperatorFaults.startEmpty(cluster));
    }

    @Override
    public ProblemList sustain(long millis) throws IOException {
        long newest = backup().revision();
        written = writePast(cluster, newest);
        ProblemList problems = Fault.super
                .sustain(millis)
                .and(ClusterFaults.retryWithin(
                        Nemesis.RECOVERY, "the standby does not report a wiped source", this::isRefused));
        long reached = StandbyFaults.revision(standby);
        if (reached > newest) {
            cluster.recordViolation(
                    "the standby took changes of a wiped source: it is at revision " + reached + ", not " + newest);
        }
        return problems.and(ProblemList.unless(written > 0, "the wiped source accepted no write"));
    }

    /** Writes to a wiped site through the operator's port until it has passed a revision. Returns its revision. */
    static long writePast(Cluster site, long revision) {
        AtomicLong written = new AtomicLong();
        long deadline = System.nanoTime() + MAX_WRITING.toNanos();
        try (NodeClient client = new NodeClient(site.host(1), ClientPortFirewall.OPERATOR_PORT)) {
            Parallel.each(
                    IntStream.range(0, WRITERS).boxed().toList(),
                    writer -> writeUpTo(client, written, revision + REVISIONS_AHEAD, deadline));
        }
        return written.get();
    }

    private static void writeUpTo(NodeClient client, AtomicLong written, long revision, long deadlineNanos) {
        while (written.get() < revision && System.nanoTime() - deadlineNanos < 0) {
            try {
                written.accumulateAndGet(
                        client.perform(FOREIGN, MAX_WRITING.toMillis()).revision(), Math::max);
            } catch (CallException e) {
                return;
            }
        }
    }

    /**
     * Returns whether the standby refuses its source as a different store. A mere connection problem does not count.
     */
    private boolean isRefused() {
        String problem = StandbyFaults.status(standby).getLink().getProblem();
        return problem.contains("another store") || problem.contains("another cluster");
    }

    private NodeBackup backup() {
        return Objects.requireNonNull(backup, "no backup was saved");
    }

    @Override
    public ProblemList end() throws IOException {
        ProblemList killed = cluster.kill(nodes);
        new ClientPortFirewall(cluster).open();
        return killed.and(OperatorFaults.restore(cluster, backup(), List.of()));
    }

    @Override
    public String detail() {
        return ", wiped at revision " + backup().revision() + " and written up to " + written;
    }
}
