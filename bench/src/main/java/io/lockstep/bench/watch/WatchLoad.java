package io.lockstep.bench.watch;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.PutRequest;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.Pacer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Creates the watchers, then sends puts at scheduled times without waiting for responses. Latency counts from a put's
 * scheduled time, so a stall of the server shows in every put that it delayed.
 */
public final class WatchLoad implements AutoCloseable {
    private static final long CREATE_TIMEOUT_SECONDS = 120;
    private static final Duration PUT_TIMEOUT = Duration.ofSeconds(20);
    private static final long DRAIN_TIMEOUT_SECONDS = 60;
    private static final long POLL_MILLIS = 20;

    private final WatchSpec spec;
    private final GrpcConnections puts;
    private final EventDeliveryTracker tracker;
    private final List<WatcherStream> streams = new ArrayList<>();
    private final AtomicReference<@Nullable Status> ended = new AtomicReference<>();

    /** @param puts connections that carry only the puts */
    public WatchLoad(WatchSpec spec, GrpcConnections puts) {
        this.spec = spec;
        this.puts = puts;
        this.tracker = new EventDeliveryTracker(spec);
    }

    /** Opens the streams, spread over the connections, and waits until every watcher is created. */
    public void watch(GrpcConnections connections) throws InterruptedException {
        CountDownLatch created = new CountDownLatch(spec.watchers());
        for (int from = 0; from < spec.watchers(); from += spec.watchersPerStream()) {
            List<ByteString> keys = new ArrayList<>();
            int to = Math.min(spec.watchers(), from + spec.watchersPerStream());
            for (int watcher = from; watcher < to; watcher++) {
                keys.add(key(watcher % spec.keys()));
            }
            streams.add(new WatcherStream(connections.channel(streams.size()), keys, tracker, created, ended));
        }
        for (long waited = 0; !created.await(1, TimeUnit.SECONDS); waited++) {
            requireStreams();
            if (waited >= CREATE_TIMEOUT_SECONDS) {
                throw new LoadFailedException(created.getCount() + " of " + spec.watchers()
                        + " watchers were not created within " + CREATE_TIMEOUT_SECONDS + " s");
            }
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format(Locale.ROOT, "watched/%08d", number));
    }

    private void requireStreams() {
        Status status = ended.get();
        if (status != null) {
            throw new LoadFailedException(
                    "a stream of watchers ended: " + status.getCode() + " " + status.getDescription());
        }
    }

    /** Sends the puts of the warm-up, whose events are not timed. */
    public void warmUp() throws InterruptedException {
        putAtTheRate(0, spec.warmupPuts());
    }

    /**
     * Sends the measured puts, and waits until all events have arrived or a timeout passes. Call it after the warm-up.
     */
    public WatchResult run() throws InterruptedException {
        putAtTheRate(spec.warmupPuts(), spec.puts());
        drain();
        return tracker.result();
    }

    private void putAtTheRate(int from, int to) throws InterruptedException {
        Pacer.run(spec.ratePerSecond(), to - from, (number, dueNanos) -> put(from + (int) number, dueNanos));
    }

    private void put(int put, long intended) {
        tracker.begins(put, intended);
        PutRequest request = PutRequest.newBuilder()
                .setKey(key(put % spec.keys()))
                .setValue(PutNumberHeader.value(put, spec.valueBytes()))
                .build();
        GrpcConnections.put(puts.channel(put), request, PUT_TIMEOUT, (response, status) -> {
            if (status.isOk()) {
                tracker.acknowledged();
            } else {
                tracker.failed(put);
            }
        });
    }

    private void drain() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_TIMEOUT_SECONDS);
        while ((tracker.finished() < spec.puts() || tracker.missing() > 0) && System.nanoTime() < deadline) {
            requireStreams();
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        streams.forEach(WatcherStream::close);
    }
}
