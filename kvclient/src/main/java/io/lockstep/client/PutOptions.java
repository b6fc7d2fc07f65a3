package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import java.time.Duration;

/** The options of a put. Immutable: each method returns a changed copy. */
@CheckReturnValue
public final class PutOptions {
    /** Writes the value without a lease, and waits for a majority. */
    public static final PutOptions DEFAULT = new PutOptions(PutRequest.getDefaultInstance());

    private final PutRequest template;

    private PutOptions(PutRequest template) {
        this.template = template;
    }

    /** Asks for the previous value. Only the response of {@link RawCalls#put} has it. */
    public PutOptions previous() {
        return new PutOptions(template.toBuilder().setPrevKv(true).build());
    }

    /** Attaches the key to the lease with this id; 0 means none. */
    public PutOptions lease(long lease) {
        return new PutOptions(template.toBuilder().setLease(lease).build());
    }

    /** Attaches the key to this lease, so that it is deleted when the lease ends. */
    public PutOptions lease(Lease lease) {
        return lease(lease.id());
    }

    /**
     * Deletes the key after this time, which is rounded up to whole seconds. The key gets a lease that other such keys may
     * share, so it can't be revoked or renewed. Not for the steps of a transaction.
     */
    public PutOptions ttl(Duration ttl) {
        return new PutOptions(template.toBuilder().setTtl(ttlSeconds(ttl)).build());
    }

    static long ttlSeconds(Duration ttl) {
        if (ttl.isZero() || ttl.isNegative()) {
            throw new IllegalArgumentException("the TTL is " + ttl + "; it must be above 0");
        }
        return Math.min(ttl.minusNanos(1).toSeconds(), Long.MAX_VALUE - 1) + 1;
    }

    /** Keeps the key's value. The key must exist, and the given value must be empty. */
    public PutOptions keepValue() {
        return new PutOptions(template.toBuilder().setIgnoreValue(true).build());
    }

    /** Keeps the key's lease. The key must exist. */
    public PutOptions keepLease() {
        return new PutOptions(template.toBuilder().setIgnoreLease(true).build());
    }

    /** Sets when the write is acknowledged. The default is {@link Ack#QUORUM}. */
    public PutOptions ack(Ack ack) {
        return new PutOptions(template.toBuilder().setAck(ack.wire()).build());
    }

    /** Returns etcd's message, for {@link RawCalls#put}. */
    public PutRequest toRequest(ByteString key, ByteString value) {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
        return template.toBuilder().setKey(key).setValue(value).build();
    }
}
