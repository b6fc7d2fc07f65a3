package io.lockstep.lab;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.Ack;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.harness.process.Pause;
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

    private final Stage stage;
    private final Plan plan;
    private final Progress progress;
    private final long seed;
    private final Circumstances circumstances;

    Experiment(Stage stage, Plan plan, Progress progress, long seed, Circumstances circumstances) {
        this.stage = stage;
        this.plan = plan;
        this.progress = progress;
        this.seed = seed;
        this.circumstances = circumstances;
    }

    /** @throws IOException if the cluster does not come up */
    void awaitReady() throws IOException {
        String missing = stage.awaitReady(READY);
        if (!missing.isEmpty()) {
            throw new IOException("the cluster did not start: " + missing);
        }
    }

    Evidence run() throws IOException, InterruptedException {
        everyMemberHas("lab/price");
        progress.phase("warming up");
        Evidence evidence;
        try (Traffic traffic = Traffic.start(stage, seed)) {
            warmUp(traffic);
            progress.phase("the workload runs without a fault");
            long originNanos = System.nanoTime();
            Faults faults = new Faults(stage, plan, progress, originNanos);
            try {
                faults.run(seed);
            } catch (IOException | RuntimeException e) {
                circumstances.missing("the rest of the workload", e);
            }
            long endedNanos = System.nanoTime();
            List<Sample> samples = traffic.finish();
            progress.phase("reading back what was written");
            try {
                everyMemberHas("lab/end");
            } catch (IOException e) {
                circumstances.missing("whether all members caught up in the end", e);
            }
            evidence = new Evidence(originNanos, endedNanos, faults.done(), samples, found(), traffic.latestNanos());
        }
        return evidence;
    }

    private static void warmUp(Traffic traffic) {
        long latest = System.nanoTime() + LONGEST_WARM_UP.toNanos();
        Pause.millis(WARM_UP.toMillis());
        while (!traffic.isFluent() && System.nanoTime() - latest < 0) {
            Pause.millis(100);
        }
    }

    /** Repeats a put until every member has applied it, which proves that all members are up and have caught up. */
    private void everyMemberHas(String key) throws IOException {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setAck(Ack.ACK_ALL)
                .build();
        long deadline = System.nanoTime() + READY.toNanos();
        while (true) {
            String problem;
            try {
                PutResponse answer = kv().put(request);
                if (answer.getHeader().getAckMissingCount() == 0) {
                    return;
                }
                problem = answer.getHeader().getAckMissingCount() + " members have not applied a write";
            } catch (StatusRuntimeException e) {
                problem = String.valueOf(e.getMessage());
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("not all members are up to date: " + problem);
            }
            Pause.millis(100);
        }
    }

    private Map<Setting, Set<String>> found() {
        Map<Setting, Set<String>> found = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.writes()) {
            String prefix = Sample.prefix(setting);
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
                found.put(setting, keys);
            } catch (StatusRuntimeException e) {
                circumstances.missing("which writes with " + setting.label() + " were lost", e);
            }
        }
        return found;
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(stage.channel(1)).withDeadlineAfter(CALL).withMaxInboundMessageSize(256 << 20);
    }
}
