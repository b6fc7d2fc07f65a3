package io.lockstep.bench.slow;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import java.util.concurrent.TimeUnit;

/** A key with a lease that nobody keeps alive, like the lock of a client that has died. */
final class AbandonedLease {
    private static final long CALL_SECONDS = 30;

    private final ByteString key;
    private final long revision;

    /** Grants the lease and attaches the key. */
    AbandonedLease(Channel member, long ttlSeconds) {
        long id = LeaseGrpc.newBlockingStub(member)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
                .getID();
        this.key = ByteString.copyFromUtf8("abandoned/" + id);
        this.revision = kv(member)
                .put(PutRequest.newBuilder().setKey(key).setLease(id).build())
                .getHeader()
                .getRevision();
    }

    /** Returns whether this member has deleted the key. It needs no leader for that response. */
    boolean hasEndedAt(Channel anyMember) {
        RangeResponse stale = kv(anyMember)
                .range(RangeRequest.newBuilder()
                        .setKey(key)
                        .setSerializable(true)
                        .build());
        return stale.getCount() == 0 && stale.getHeader().getRevision() >= revision;
    }

    private static KVGrpc.KVBlockingStub kv(Channel member) {
        return KVGrpc.newBlockingStub(member).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }
}
