package io.lockstep.bench.lease;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.bench.load.LoadFailedException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/** Watches the keys of the leases, and records when each lease expires and whether that is too early. */
public final class LeaseExpiryWatcher {
    private static final String PREFIX = "bench-lease/";
    private static final long BEGIN_SECONDS = 20;

    private final ManagedChannel channel;
    private final AtomicLongArray aliveSince;
    private final long ttlNanos;
    private final CountDownLatch begun = new CountDownLatch(1);
    /** Guarded by this, like the fields below: gRPC's threads write them, and the command's thread reads them. */
    private final BitSet ended = new BitSet();

    private int early;
    private long earliestByNanos;
    private long firstNanos;
    private long lastNanos;
    private @Nullable String failure;

    LeaseExpiryWatcher(ManagedChannel channel, AtomicLongArray aliveSince, long ttlNanos) {
        this.channel = channel;
        this.aliveSince = aliveSince;
        this.ttlNanos = ttlNanos;
    }

    static ByteString key(int number) {
        return ByteString.copyFromUtf8(PREFIX + number);
    }

    /** Creates the watch, and waits until it is active. */
    void begin() throws InterruptedException {
        byte[] end = PREFIX.getBytes(StandardCharsets.US_ASCII);
        end[end.length - 1]++;
        WatchCreateRequest create = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(PREFIX))
                .setRangeEnd(ByteString.copyFrom(end))
                .addFilters(WatchCreateRequest.FilterType.NOPUT)
                .build();
        WatchGrpc.newStub(channel)
                .watch(new Deletions())
                .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
        if (!begun.await(BEGIN_SECONDS, TimeUnit.SECONDS)) {
            throw new LoadFailedException(
                    "the watch on the leases' keys was not created within " + BEGIN_SECONDS + " s");
        }
    }

    private final class Deletions implements StreamObserver<WatchResponse> {
        @Override
        public void onNext(WatchResponse answer) {
            if (answer.getCanceled()) {
                onError(new IllegalStateException("the watch was canceled: " + answer.getCancelReason()));
                return;
            }
            begun.countDown();
            for (Event event : answer.getEventsList()) {
                String key = event.getKv().getKey().toStringUtf8();
                judge(Integer.parseInt(key.substring(PREFIX.length())), System.nanoTime());
            }
        }

        @Override
        public void onError(Throwable error) {
            synchronized (LeaseExpiryWatcher.this) {
                failure = failure == null ? String.valueOf(error.getMessage()) : failure;
            }
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the watch was ended by the server"));
        }
    }

    private synchronized void judge(int number, long nowNanos) {
        ended.set(number);
        firstNanos = firstNanos == 0 ? nowNanos : firstNanos;
        lastNanos = nowNanos;
        long by = ttlNanos - (nowNanos - aliveSince.get(number));
        if (by > 0) {
            early++;
            earliestByNanos = Math.max(earliestByNanos, by);
        }
    }

    /** Returns the number of leases that have expired. */
    public synchronized int count() {
        return ended.cardinality();
    }

    /** Returns the number of leases that expired less than one TTL after their grant or last renewal. */
    public synchronized int early() {
        return early;
    }

    public synchronized long earliestByMillis() {
        return TimeUnit.NANOSECONDS.toMillis(earliestByNanos);
    }

    /** Returns the time from the first expiry to the latest one. */
    public synchronized double seconds() {
        return (lastNanos - firstNanos) / 1e9;
    }

    /**
     * Waits until this many leases have expired.
     *
     * @throws LoadFailedException if the timeout passes or the watch fails first
     */
    public void await(int wanted, long timeoutSeconds) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        while (count() < wanted) {
            String failed = failure();
            if (failed != null || System.nanoTime() - end > 0) {
                throw new LoadFailedException("only " + count() + " of " + wanted + " leases have ended after "
                        + timeoutSeconds + " s" + (failed == null ? "" : ": " + failed));
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    private synchronized @Nullable String failure() {
        return failure;
    }
}
