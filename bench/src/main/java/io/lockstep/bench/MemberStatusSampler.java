package io.lockstep.bench;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.Pacer;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.ProcessUsage;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Samples the Raft term and the memory of each member once a second while a load runs. */
final class MemberStatusSampler implements AutoCloseable {
    private static final long STATUS_DEADLINE_SECONDS = 5;

    private final LoopbackCluster cluster;
    private final GrpcConnections connections;
    private final Pacer pacer = new Pacer("bench-observer", 1, (number, dueNanos) -> sample(dueNanos));

    /** Guarded by this, like the fields below: the sampling thread writes them, and the command's thread reads them. */
    private final Set<Long> terms = new TreeSet<>();

    private long maxResidentMiB;
    private int asked;
    private int answered;

    MemberStatusSampler(LoopbackCluster cluster) {
        this.cluster = cluster;
        this.connections = new GrpcConnections(LoadSpec.Target.of(cluster.endpoints(), 1));
        pacer.start();
    }

    private void sample(long dueNanos) {
        if (System.nanoTime() - dueNanos > TimeUnit.SECONDS.toNanos(1)) {
            return; // catching up after a slow answer would inflate the share of answered requests
        }
        for (int i = 0; i < cluster.endpoints().size(); i++) {
            sample(connections.channel(i), cluster.processes().get(i));
        }
    }

    private void sample(Channel channel, ProcessHandle process) {
        StatusResponse status = null;
        try {
            status = MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(STATUS_DEADLINE_SECONDS, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
        } catch (StatusRuntimeException unanswered) {
            // The member did not answer. The code below counts the request as unanswered.
        }
        long residentMiB = ProcessUsage.of(process).residentMiB();
        synchronized (this) {
            asked++;
            maxResidentMiB = Math.max(maxResidentMiB, residentMiB);
            if (status != null) {
                answered++;
                terms.add(status.getRaftTerm());
            }
        }
    }

    /** Returns the number of leader changes: every term that was seen after the first counts as one. */
    synchronized int leaderChanges() {
        return Math.max(0, terms.size() - 1);
    }

    /** Returns the highest resident memory that any member had. */
    synchronized long maxResidentMiB() {
        return maxResidentMiB;
    }

    /** How many status requests were answered, as text. */
    synchronized String answered() {
        return answered + " of " + asked;
    }

    boolean allAlive() {
        return cluster.processes().stream().allMatch(ProcessHandle::isAlive);
    }

    @Override
    public void close() {
        pacer.close();
        connections.close();
    }
}
