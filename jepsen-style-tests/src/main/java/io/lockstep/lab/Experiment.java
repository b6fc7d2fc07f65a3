package io.lockstep.lab;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.Ack;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the workload and the faults on a cluster, then checks which writes survived. Uses the caller's thread. */
final class Experiment {
    private static final Duration READY = Duration.ofMinutes(3);
    private static final Duration CALL = Duration.ofSeconds(5);
    /**
     * The shortest warm-up, in which the JVMs compile the servers' code. The time line starts once all calls have been
     * answered in time for two seconds, or after {@link #LONGEST_WARM_UP}.
     */
    private static final Duration WARM_UP = Duration.ofSeconds(4);

    private static final Duration LONGEST_WARM_UP = Duration.ofSeconds(30);

    private final LabCluster labCluster;
    private final LabRunner.Options options;
    private final ProgressDisplay progress;
    private final RunMetadataCollector metadata;

    Experiment(
            LabCluster labCluster, LabRunner.Options options, ProgressDisplay progress, RunMetadataCollector metadata) {
        this.labCluster = labCluster;
        this.options = options;
        this.progress = progress;
        this.metadata = metadata;
    }

    /** @throws IOException if the cluster does not come up */
    void awaitReady() throws IOException {
        ProblemList missing = labCluster.awaitReady(READY);
        if (!missing.isEmpty()) {
            throw new IOException("the cluster did not start: " + missing.describe());
        }
    }

    Observations run() throws IOException, InterruptedException {
        everyMemberHas("lab/price");
        progress.phase("warming up");
        try (OpenLoopLoadGenerator load = OpenLoopLoadGenerator.start(labCluster, options.seed())) {
            warmUp(load);
            progress.phase("the workload runs without a fault");
            long originNanos = System.nanoTime();
            LabFaultInjector faults = new LabFaultInjector(labCluster, options.seconds(), progress, originNanos);
            try {
                faults.run(options.seed());
            } catch (IOException | RuntimeException e) {
                metadata.missing("the rest of the workload", e);
            }
            long endedNanos = System.nanoTime();
            List<CallSample> samples = load.finish();
            progress.phase("reading back what was written");
            try {
                everyMemberHas("lab/end");
            } catch (IOException e) {
                metadata.missing("whether all members caught up in the end", e);
            }
            return new Observations(originNanos, endedNanos, faults.done(), samples, found(), load.latestNanos());
        }
    }

    private static void warmUp(OpenLoopLoadGenerator load) {
        Wait.millis(WARM_UP.toMillis());
        Wait.until(LONGEST_WARM_UP.minus(WARM_UP), 100, load::isKeepingUp);
    }

    /** Repeats a put until every member has applied it, which proves that all members are up and have caught up. */
    private void everyMemberHas(String key) throws IOException {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setAck(Ack.ACK_ALL)
                .build();
        ProblemList problems = Wait.poll(READY, 100, () -> problemOf(request), ProblemList::isEmpty);
        if (!problems.isEmpty()) {
            throw new IOException("not all members are up to date: " + problems.describe());
        }
    }

    private ProblemList problemOf(PutRequest request) {
        try {
            int missing = kv().put(request).getHeader().getAckMissingCount();
            return ProblemList.unless(missing == 0, missing + " members have not applied a write");
        } catch (StatusRuntimeException e) {
            return ProblemList.of(String.valueOf(e.getMessage()));
        }
    }

    private Map<ConsistencyOrAckLevel, Set<String>> found() {
        Map<ConsistencyOrAckLevel, Set<String>> found = new EnumMap<>(ConsistencyOrAckLevel.class);
        for (ConsistencyOrAckLevel level : ConsistencyOrAckLevel.writes()) {
            String prefix = CallSample.prefix(level);
            String end = prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1);
            RangeRequest all = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(prefix))
                    .setRangeEnd(ByteString.copyFromUtf8(end))
                    .setKeysOnly(true)
                    .build();
            try {
                Set<String> keys = new HashSet<>();
                kv().withDeadlineAfter(READY)
                        .range(all)
                        .getKvsList()
                        .forEach(kv -> keys.add(kv.getKey().toStringUtf8()));
                found.put(level, keys);
            } catch (StatusRuntimeException e) {
                metadata.missing("which writes with " + level.label() + " were lost", e);
            }
        }
        return found;
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(labCluster.channel(1))
                .withDeadlineAfter(CALL)
                .withMaxInboundMessageSize(256 << 20);
    }
}
