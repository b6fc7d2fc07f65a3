package io.lockstep.bench.sharing;

import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.client.Keyspace;
import io.lockstep.client.Watch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Measures the lag in one direction. Each probe is a put of a new key. Its lag is the time from its acknowledgement at
 * one site to its event in a watch at the other.
 */
final class LagProbes implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 120;

    private final Keyspace from;
    private final List<Probe> probes;
    private final Watch watch;

    private record Probe(CompletableFuture<Long> ackedNanos, CompletableFuture<Long> seenNanos) {}

    /** Takes views of the same empty prefix at both sites. */
    LagProbes(Keyspace from, Keyspace to, int count) {
        this.from = from;
        this.probes = Stream.generate(() -> new Probe(new CompletableFuture<>(), new CompletableFuture<>()))
                .limit(count)
                .toList();
        this.watch = to.watch(
                "",
                event -> probes.get(Integer.parseInt(event.key())).seenNanos().complete(System.nanoTime()));
    }

    /** Sends a probe without waiting, so that a slow site gets as many probes as a fast one. */
    void send(int number) {
        CompletableFuture<Long> acked = probes.get(number).ackedNanos();
        from.async().put(Integer.toString(number), "").whenComplete((done, failure) -> {
            if (failure == null) {
                acked.complete(System.nanoTime());
            } else {
                acked.completeExceptionally(failure);
            }
        });
    }

    /** Waits for all probes, and returns their lags in nanoseconds. */
    Histogram awaitLags() {
        Histogram lags = new Histogram(3);
        for (Probe probe : probes) {
            long acked = probe.ackedNanos().join();
            Long seen = probe.seenNanos()
                    .completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            if (seen == null) {
                throw new LoadFailedException("a put has not reached the other site within " + TIMEOUT_SECONDS + " s");
            }
            lags.recordValue(Math.max(0, seen - acked));
        }
        return lags;
    }

    @Override
    public void close() {
        watch.close();
    }
}
