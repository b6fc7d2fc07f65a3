package io.lockstep.bench.lease;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.bench.load.BoundedCallBatch;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadClient;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.harness.process.Pacer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Many leases with one key each, kept alive over one stream to each endpoint. Each lease is renewed about three times
 * per TTL, and the renewals are spread evenly. A lease has at most one renewal in flight.
 */
public final class LeaseLoad implements AutoCloseable {
    private static final int GRANTS_AT_A_TIME = 64;
    private static final int TICKS_PER_SECOND = 20;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final int RENEWALS_PER_TTL = 3;
    /** Failed renewals are repeated twice a second, as by etcd's client. */
    private static final int TICKS_PER_RETRY = TICKS_PER_SECOND / 2;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<KeepAliveStream> streams = new ArrayList<>();
    private final int count;
    private final int ttlSeconds;
    /** Lease ids are consecutive from this one, so a lease's number follows from its id. */
    private final long firstId = ThreadLocalRandom.current().nextLong(1L << 40, 1L << 60);
    /** The numbers of the leases that exist. gRPC's threads add them. */
    private final Set<Integer> granted = ConcurrentHashMap.newKeySet();

    private final int slots;
    private final AtomicLong renewals = new AtomicLong();
    private final Pacer pacer = new Pacer("bench-leases", TICKS_PER_SECOND, (tick, dueNanos) -> renew(tick));

    /** Connects to the endpoints. {@link #grant} creates the leases. */
    public LeaseLoad(List<String> endpoints, int count, int ttlSeconds) {
        this.count = count;
        this.ttlSeconds = ttlSeconds;
        this.slots = ttlSeconds * TICKS_PER_SECOND / RENEWALS_PER_TTL;
        for (String endpoint : endpoints) {
            ManagedChannel channel = NettyChannelBuilder.forTarget("dns:///" + endpoint)
                    .usePlaintext()
                    .build();
            channels.add(channel);
            streams.add(new KeepAliveStream(LeaseGrpc.newStub(channel), firstId, renewals));
        }
        pacer.start();
    }

    /**
     * Grants all leases and attaches a key to each. The leases granted so far are kept alive meanwhile.
     *
     * @throws LoadFailedException with the first failure
     */
    public void grant() throws InterruptedException {
        BoundedCallBatch batch = new BoundedCallBatch("granting the leases", GRANTS_AT_A_TIME);
        for (int number = 0; number < count; number++) {
            grant(number, batch.next());
        }
        batch.await();
    }

    private void grant(int number, LoadClient.Completion completion) {
        ManagedChannel channel = channels.get(number % channels.size());
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setID(firstId + number)
                .setTTL(ttlSeconds)
                .build();
        PutRequest put = PutRequest.newBuilder()
                .setKey(key(number))
                .setValue(ByteString.copyFromUtf8("up"))
                .setLease(firstId + number)
                .build();
        var call =
                channel.newCall(LeaseGrpc.getLeaseGrantMethod(), CallOptions.DEFAULT.withDeadlineAfter(CALL_TIMEOUT));
        GrpcConnections.send(call, new Metadata(), request, (response, status) -> {
            if (status.isOk()) {
                granted.add(number);
                GrpcConnections.put(channel, put, CALL_TIMEOUT, completion);
            } else {
                completion.done(null, status);
            }
        });
    }

    static ByteString key(int number) {
        return ByteString.copyFromUtf8("bench-lease/" + number);
    }

    /** Renews one slot: the leases whose number equals the tick's, modulo {@link #slots}. */
    private void renew(long tick) {
        for (int number = (int) (tick % slots); number < count; number += slots) {
            if (granted.contains(number)) {
                streams.get(number % streams.size()).renew(number);
            }
        }
        if (tick % TICKS_PER_RETRY == 0) {
            streams.forEach(KeepAliveStream::retryFailed);
        }
    }

    /** Counts the leases whose key is missing, with one linearizable read each. */
    public long countEnded() {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channels.get(0)).withDeadlineAfter(CALL_TIMEOUT);
        return IntStream.range(0, count)
                .mapToObj(
                        number -> RangeRequest.newBuilder().setKey(key(number)).build())
                .filter(read -> kv.range(read).getCount() == 0)
                .count();
    }

    /** Returns the number of successful renewals. */
    public long renewed() {
        return renewals.get();
    }

    @Override
    public void close() {
        pacer.close();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
