package io.lockstep.bench.slow;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.PutRequest;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadSpec;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;

/** Starts many puts at once on one connection, and counts the connections between members that do not outlast them. */
final class PutBurst {
    static final String REQUIREMENT = "no connection is dropped";
    static final PerformanceAim AIM = new PerformanceAim("at most the peer's time", (own, peer) -> peer - own);

    private static final int PUTS = 50_000;
    private static final ByteString VALUE = ByteString.copyFromUtf8("small");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private PutBurst() {}

    static Outcome measure(SlowCluster cluster, int node) throws InterruptedException {
        long term = cluster.term();
        Set<String> before = cluster.peerConnections();
        long beginNanos = System.nanoTime();
        long failed = putAll(cluster.channels().get(node - 1));
        double seconds = (System.nanoTime() - beginNanos) / 1e9;
        cluster.awaitWrites();
        Set<String> after = cluster.peerConnections();
        long dropped = before.stream().filter(each -> !after.contains(each)).count();
        return judge(seconds, failed, dropped, cluster.term() - term);
    }

    /** Returns the number of failed puts. Their timeout bounds the wait. */
    private static long putAll(Channel channel) throws InterruptedException {
        CountDownLatch inFlight = new CountDownLatch(PUTS);
        LongAdder failed = new LongAdder();
        for (int number = 0; number < PUTS; number++) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(LoadSpec.KeySpec.key(number))
                    .setValue(VALUE)
                    .build();
            GrpcConnections.put(channel, put, TIMEOUT, (response, status) -> {
                failed.add(status.isOk() ? 0 : 1);
                inFlight.countDown();
            });
        }
        inFlight.await();
        return failed.sum();
    }

    /** Failed puts miss the aim, since refusing them is the quickest way to be done. */
    static Outcome judge(double seconds, long failed, long dropped, long newTerms) {
        return Outcome.of(
                        dropped == 0,
                        "%.1f s, %,d failed, %d connections dropped, %d new terms",
                        seconds,
                        failed,
                        dropped,
                        newTerms)
                .withValue(failed == 0 ? seconds : Double.POSITIVE_INFINITY);
    }
}
