package io.lockstep.bench.failover;

import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;

/** A way to take a member of a cluster out of service, and to bring it back. */
public record Fault(LoopbackCluster cluster, Action begin, Action end) {
    /** Does something to the member with this number. */
    public interface Action {
        void on(int member) throws IOException, InterruptedException;
    }

    /** Waits for what is measured during a fault. It gets the {@link System#nanoTime} at which the fault began. */
    public interface Wait<R> {
        R since(long beginNanos) throws InterruptedException;
    }

    /** SIGKILL, and a restart. */
    public static Fault kill(LoopbackCluster cluster) {
        return new Fault(cluster, cluster::kill, cluster::restart);
    }

    /** SIGTERM, and a restart. */
    public static Fault stop(LoopbackCluster cluster) {
        return new Fault(cluster, cluster::stop, cluster::restart);
    }

    /** SIGSTOP, and SIGCONT. */
    public static Fault freeze(LoopbackCluster cluster) {
        return new Fault(cluster, member -> cluster.signal(member, "STOP"), member -> cluster.signal(member, "CONT"));
    }

    /** Keeps the member out of service during the wait, and returns the wait's result once all members answer again. */
    public <R> R hit(int member, Wait<R> wait) throws IOException, InterruptedException {
        long beginNanos = System.nanoTime();
        begin.on(member);
        R result;
        try {
            result = wait.since(beginNanos);
        } finally {
            end.on(member); // even after a failure, because a process on a frozen disk cannot be killed
        }
        cluster.awaitReady();
        return result;
    }
}
