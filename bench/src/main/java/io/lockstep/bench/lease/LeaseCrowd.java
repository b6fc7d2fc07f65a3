package io.lockstep.bench.lease;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.bench.load.LoadFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Many leases with one key each, kept alive over one stream to each endpoint. Each lease is renewed about three times
 * per TTL, and the renewals are spread evenly. A lease has at most one renewal in flight. Its TTL counts from the time
 * when its last acknowledged request was sent.
 */
public final class LeaseCrowd implements AutoCloseable {
    private static final int GRANTS_AT_A_TIME = 64;
    private static final long TICK_MILLIS = 50;
    private static final long CALL_SECONDS = 20;
    private static final int RENEWALS_PER_TTL = 3;
    private static final long NOT_GRANTED = Long.MIN_VALUE;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<KeepAliveStream> streams = new ArrayList<>();
    private final int count;
    private final int ttlSeconds;
    /** Lease ids are consecutive from this one, so a lease's number follows from its id. */
    private final long firstId = ThreadLocalRandom.current().nextLong(1L << 40, 1L << 60);
    /** When each lease's last acknowledged request was sent, in nanoseconds. gRPC's threads write and read it. */
    private final AtomicLongArray aliveSince;

    private final Expiries expiries;
    private final int slots;
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "bench-leases");
        thread.setDaemon(true);
        return thread;
    });
    /**
     * The slot that is renewed next: the leases whose number modulo {@link #slots} equals this value. Used by the timer
     * thread only.
     */
    private int slot;

    private volatile boolean keeping = true;

    /** Connects to the endpoints. {@link #grant} creates the leases. */
    public LeaseCrowd(List<String> endpoints, int count, int ttlSeconds) {
        this.count = count;
        this.ttlSeconds = ttlSeconds;
        this.aliveSince = new AtomicLongArray(count);
        for (int number = 0; number < count; number++) {
            aliveSince.set(number, NOT_GRANTED);
        }
        this.slots = (int) (TimeUnit.SECONDS.toMillis(ttlSeconds) / RENEWALS_PER_TTL / TICK_MILLIS);
        for (String endpoint : endpoints) {
            ManagedChannel channel = NettyChannelBuilder.forTarget("dns:///" + endpoint)
                    .usePlaintext()
                    .build();
            channels.add(channel);
            streams.add(new KeepAliveStream(LeaseGrpc.newStub(channel), firstId, aliveSince));
        }
        this.expiries = new Expiries(channels.get(0), aliveSince, TimeUnit.SECONDS.toNanos(ttlSeconds));
        var unused = clock.scheduleAtFixedRate(this::renew, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Grants all leases and attaches a key to each. The leases granted so far are kept alive meanwhile.
     *
     * @throws LoadFailedException with the first failure
     */
    public void grant() throws InterruptedException {
        expiries.begin();
        Semaphore free = new Semaphore(GRANTS_AT_A_TIME);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        for (int number = 0; number < count && failure.get() == null; number++) {
            take(free, 1);
            grant(number, free, failure);
        }
        take(free, GRANTS_AT_A_TIME);
        Throwable failed = failure.get();
        if (failed != null) {
            throw new LoadFailedException("granting the leases failed: " + failed.getMessage());
        }
    }

    private static void take(Semaphore free, int permits) throws InterruptedException {
        if (!free.tryAcquire(permits, CALL_SECONDS + 10, TimeUnit.SECONDS)) {
            throw new LoadFailedException("granting the leases timed out");
        }
    }

    private void grant(int number, Semaphore free, AtomicReference<@Nullable Throwable> failure) {
        ManagedChannel channel = channels.get(number % channels.size());
        long sent = System.nanoTime();
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setID(firstId + number)
                .setTTL(ttlSeconds)
                .build();
        PutRequest put = PutRequest.newBuilder()
                .setKey(Expiries.key(number))
                .setValue(ByteString.copyFromUtf8("up"))
                .setLease(firstId + number)
                .build();
        LeaseGrpc.newStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .leaseGrant(request, new Answer<LeaseGrantResponse>(free, failure) {
                    @Override
                    public void onCompleted() {
                        aliveSince.set(number, sent);
                        KVGrpc.newStub(channel)
                                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                                .put(put, new Answer<PutResponse>(free, failure));
                    }
                });
    }

    /** Releases a permit when the call ends, and records the first failure. */
    private static class Answer<A> implements StreamObserver<A> {
        private final Semaphore free;
        private final AtomicReference<@Nullable Throwable> failure;

        Answer(Semaphore free, AtomicReference<@Nullable Throwable> failure) {
            this.free = free;
            this.failure = failure;
        }

        @Override
        public void onNext(A answer) {}

        @Override
        public void onError(Throwable error) {
            failure.compareAndSet(null, error);
            free.release();
        }

        @Override
        public void onCompleted() {
            free.release();
        }
    }

    private void renew() {
        if (!keeping) {
            return;
        }
        for (int number = slot; number < count; number += slots) {
            if (aliveSince.get(number) != NOT_GRANTED) {
                streams.get(number % streams.size()).renew(number);
            }
        }
        slot = (slot + 1) % slots;
    }

    /** Stops the renewals, so that all leases expire. */
    public void leave() throws InterruptedException {
        keeping = false;
        clock.shutdown();
        clock.awaitTermination(CALL_SECONDS, TimeUnit.SECONDS);
        streams.forEach(KeepAliveStream::end);
    }

    /** Returns the expiries seen so far. */
    public Expiries expiries() {
        return expiries;
    }

    /** Returns the number of successful renewals. */
    public long renewed() {
        return streams.stream().mapToLong(KeepAliveStream::answered).sum();
    }

    /** Returns the number of renewals whose lease no longer existed. */
    public long gone() {
        return streams.stream().mapToLong(KeepAliveStream::gone).sum();
    }

    /** Returns the number of renewals that were skipped because the previous one was still in flight. */
    public long late() {
        return streams.stream().mapToLong(KeepAliveStream::late).sum();
    }

    /** Returns how often a stream failed and had to be reopened. */
    public long broken() {
        return streams.stream().mapToLong(KeepAliveStream::broken).sum();
    }

    @Override
    public void close() {
        clock.shutdownNow();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
