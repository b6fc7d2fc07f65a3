package io.lockstep.lab;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Injects the planned faults in order, each after the cluster has recovered. Uses the caller's thread. */
final class LabFaultInjector {
    private static final Duration RECOVERY = Duration.ofSeconds(45);
    /**
     * How long a slow follower's link is down at a time. This is shorter than TCP's first retransmission timeout of 200
     * ms, so lost packets are resent once, without exponential backoff.
     */
    static final Span DOWN = new Span(60, 160);

    static final Span UP = new Span(200, 400);

    /** A range of durations. They are random so that the outages do not fall into step with periodic messages. */
    record Span(int fromMillis, int toMillis) {
        int pick(SplittableRandom random) {
            return random.nextInt(fromMillis, toMillis + 1);
        }

        @Override
        public String toString() {
            return fromMillis + " to " + toMillis + " ms";
        }
    }

    private final LabCluster labCluster;
    private final long runNanos;
    private final ProgressDisplay progress;
    private final long originNanos;
    private final List<InjectedFault> done = new ArrayList<>();
    private int cutOff;

    LabFaultInjector(LabCluster labCluster, int seconds, ProgressDisplay progress, long originNanos) {
        this.labCluster = labCluster;
        this.runNanos = Duration.ofSeconds(seconds).toNanos();
        this.progress = progress;
        this.originNanos = originNanos;
    }

    /** Injects all faults. Throws if the cluster does not recover; {@link #done} still lists the faults up to then. */
    void run(long seed) throws IOException {
        for (InjectedFault.Kind kind : InjectedFault.Kind.values()) {
            sleepUntil(originNanos + Math.round(kind.at * runNanos));
            awaitRecovery();
            long lastingNanos = Math.round(kind.lasting * runNanos);
            switch (kind) {
                case PARTITION -> partition(lastingNanos);
                case SLOW -> slow(lastingNanos, new SplittableRandom(seed));
                case CRASH -> crash(lastingNanos);
            }
        }
        awaitRecovery();
        sleepUntil(originNanos + runNanos);
    }

    List<InjectedFault> done() {
        return List.copyOf(done);
    }

    /** Partitions the leader, because that affects both sides: it loses its majority, and the others must elect. */
    private void partition(long lastingNanos) {
        cutOff = leader();
        progress.phase("partition: n" + cutOff + ", which leads, is cut off from the others");
        long began = System.nanoTime();
        labCluster.cutOff(cutOff);
        long inForce = System.nanoTime();
        sleepUntil(inForce + lastingNanos);
        long undoing = System.nanoTime();
        labCluster.heal();
        end(new InjectedFault(InjectedFault.Kind.PARTITION, cutOff, began, inForce, undoing, System.nanoTime()));
    }

    private void slow(long lastingNanos, SplittableRandom random) {
        int leader = leader();
        List<Integer> others = new ArrayList<>();
        for (int node = 1; node <= LabCluster.NODES; node++) {
            if (node != leader) {
                others.add(node);
            }
        }
        // Prefer a member that was not partitioned, so that each member's chart shows a different fault.
        others.removeIf(node -> node == cutOff && others.size() > 1);
        int node = others.get(random.nextInt(others.size()));
        progress.phase("slow follower: n" + node + " loses its link for a moment, again and again");
        long began = System.nanoTime();
        long ended = began + lastingNanos;
        while (System.nanoTime() - ended < 0) {
            labCluster.cutOff(node);
            Wait.millis(DOWN.pick(random));
            labCluster.heal();
            Wait.millis(UP.pick(random));
        }
        end(new InjectedFault(InjectedFault.Kind.SLOW, node, began, began, ended, System.nanoTime()));
    }

    private void crash(long lastingNanos) throws IOException {
        int leader = leader();
        progress.phase("leader crash: n" + leader + " is killed");
        long began = System.nanoTime();
        labCluster.kill(leader);
        long inForce = System.nanoTime();
        sleepUntil(inForce + lastingNanos);
        long undoing = System.nanoTime();
        try {
            labCluster.start(leader);
            awaitRecovery();
        } finally {
            end(new InjectedFault(InjectedFault.Kind.CRASH, leader, began, inForce, undoing, System.nanoTime()));
        }
    }

    private void end(InjectedFault fault) {
        done.add(fault);
        progress.phase("end of the " + fault.kind().label());
    }

    private void awaitRecovery() {
        ProblemList missing = labCluster.awaitReady(RECOVERY);
        if (!missing.isEmpty()) {
            throw new IllegalStateException("the cluster did not recover: " + missing.describe());
        }
    }

    private int leader() {
        return Wait.poll(RECOVERY, 50, labCluster::leader, Optional::isPresent)
                .orElseThrow(() -> new IllegalStateException("no member reports that it is the leader"));
    }

    private static void sleepUntil(long nanos) {
        Wait.millis((nanos - System.nanoTime()) / 1_000_000);
    }
}
