package io.lockstep.bench.failover;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.bench.load.LoadFailedException;
import java.util.concurrent.TimeUnit;

/** A key with a lease that nobody keeps alive, like the lock of a client that has died. */
public final class AbandonedLease {
    private static final ByteString KEY = ByteString.copyFromUtf8("abandoned");
    private static final long CALL_SECONDS = 30;
    private static final long POLL_MILLIS = 20;

    private final Channel member;

    /** Grants the lease and attaches the key. */
    public AbandonedLease(Channel member, long ttlSeconds) {
        this.member = member;
        long id = LeaseGrpc.newBlockingStub(member)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
                .getID();
        kv().put(PutRequest.newBuilder().setKey(KEY).setLease(id).build());
    }

    /**
     * Waits until the member has deleted the key.
     *
     * @throws LoadFailedException if the key still exists after the timeout
     */
    public void awaitEnd(long timeoutSeconds) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        RangeRequest stale =
                RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
        while (kv().range(stale).getCount() > 0) {
            if (System.nanoTime() - endNanos > 0) {
                throw new LoadFailedException("a lease did not expire within " + timeoutSeconds + " s");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(member).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }
}
