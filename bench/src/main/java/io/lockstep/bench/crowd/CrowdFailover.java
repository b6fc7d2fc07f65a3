package io.lockstep.bench.crowd;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.ProcessUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/** A {@link Fleet} on a cluster with auth and TLS. The leader is killed, and then each member is restarted in turn. */
public final class CrowdFailover {
    public static final String REQUIREMENT = "all are back, and nothing is lost";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final CrowdCluster cluster;
    private final Fleet fleet;
    private final Consumer<String> progress;
    private final List<Double> secondsUntilBack = new ArrayList<>();
    private String step = "the start";

    /**
     * @param worstSeconds the longest time until all clients were back; infinite if the run was given up
     */
    public record Result(boolean met, String text, double worstSeconds) {}

    private CrowdFailover(CrowdCluster cluster, Crowd crowd, Consumer<String> progress) {
        this.cluster = cluster;
        this.fleet = new Fleet(crowd, cluster.members().endpoints(), TIMEOUT);
        this.progress = progress;
    }

    /**
     * @param folder gets the members' data during the run, and keeps their logs
     * @param progress gets a line for each step, and for each text of an error
     */
    public static Result measure(SystemUnderTest system, int clients, Path folder, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (CrowdCluster cluster = CrowdCluster.withTls(system, system.members(), folder);
                Crowd crowd = cluster.newCrowd()) {
            try {
                cluster.enableAuth();
                return new CrowdFailover(cluster, crowd, progress).run(clients);
            } finally {
                cluster.copyLogsTo(folder);
            }
        }
    }

    private Result run(int clients) throws IOException, InterruptedException {
        ProblemList problems = ProblemList.NONE;
        try {
            runSteps(clients);
        } catch (LoadFailedException | LoopbackCluster.Failure e) {
            problems =
                    ProblemList.of(step + ": " + String.valueOf(e.getMessage()).split("; its log", -1)[0]);
        }
        Fleet.Losses losses = fleet.losses();
        losses.errors().forEach(progress);
        return judge(secondsUntilBack, problems, losses, cluster.outOfMemory());
    }

    private void runSteps(int clients) throws IOException, InterruptedException {
        LoopbackCluster members = cluster.members();
        timed(() -> fleet.join(clients));
        fleet.awaitRenewals();
        step = "the leader's kill";
        takeDown(cluster.leader(), members::kill);
        for (int member = 0; member < members.endpoints().size(); member++) {
            step = "the restart of n" + (member + 1);
            takeDown(member, members::stop);
        }
        step = "the end";
        fleet.awaitRenewals();
        fleet.awaitServed();
        members.awaitReady();
    }

    /** The member restarts only when the clients are back, because its start would take their CPU time. */
    private void takeDown(int member, IntConsumer fault) throws IOException, InterruptedException {
        secondsUntilBack.add(timed(() -> fault.accept(member)));
        cluster.members().restart(member);
        cluster.members().awaitReady();
    }

    /** Returns the seconds from the start of an action until all clients are served. */
    private double timed(Runnable action) {
        long beginNanos = System.nanoTime();
        double cpuBefore = ownCpuSeconds();
        action.run();
        fleet.awaitServed();
        double seconds = (System.nanoTime() - beginNanos) / 1e9;
        progress.accept(figure(
                "%s: all served after %.1f s, with %.1f s of the clients' CPU time; %,d leases lost so far",
                step, seconds, ownCpuSeconds() - cpuBefore, fleet.losses().leases()));
        return seconds;
    }

    private static double ownCpuSeconds() {
        return ProcessUsage.of(ProcessHandle.current()).cpuSeconds();
    }

    /** @param problems why the run was given up; empty if it was completed */
    static Result judge(List<Double> seconds, ProblemList problems, Fleet.Losses losses, int outOfMemory) {
        StringJoiner text = new StringJoiner("; ");
        if (!seconds.isEmpty()) {
            text.add(seconds.stream()
                    .map(each -> figure("%.1f", each))
                    .collect(Collectors.joining(", ", "back after ", " s")));
        }
        if (!problems.isEmpty()) {
            text.add("given up at " + problems.describe());
        }
        text.add(figure(
                "%s%,d leases lost, %,d events missed, %,d repeated, %d members out of memory",
                problems.isEmpty() ? "" : "until then ",
                losses.leases(),
                losses.missedEvents(),
                losses.repeatedEvents(),
                outOfMemory));
        long harm = losses.leases() + losses.missedEvents() + losses.repeatedEvents() + outOfMemory;
        return new Result(
                problems.isEmpty() && harm == 0,
                text.toString(),
                problems.isEmpty() ? Collections.max(seconds) : Double.POSITIVE_INFINITY);
    }
}
