package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CheckReturnValue;
import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.client.internal.backend.KeyPrefix;
import io.lockstep.client.internal.call.ValueEncoder;
import java.util.function.Function;
import java.util.function.Supplier;

/** One operation of a transaction, also called a step. */
@CheckReturnValue
public final class Op {
    /** Builds the operation for a keyspace with the given prefix. */
    private final Function<KeyPrefix, RequestOp> message;

    /** Does not use {@code message}, because building a nested transaction may throw. */
    private final Supplier<String> description;

    private Op(Supplier<String> description, Function<KeyPrefix, RequestOp> message) {
        this.description = description;
        this.message = message;
    }

    /** Writes the key. */
    public static Op put(ByteString key, ByteString value) {
        return put(key, value, PutOptions.DEFAULT);
    }

    /** Writes the key with these options. They can't have a TTL, or wait for all members or sites. */
    public static Op put(ByteString key, ByteString value, PutOptions options) {
        PutRequest request = options.toRequest(key, value);
        if (request.getTtl() != 0) {
            throw new IllegalArgumentException(
                    "a put in a transaction can't have a TTL: grant a lease, and attach the key to it");
        }
        refuseIgnored(request.getAck());
        return new Op(
                () -> "put " + key.toStringUtf8(),
                prefix -> RequestOp.newBuilder()
                        .setRequestPut(prefix.addTo(request))
                        .build());
    }

    /** Writes the key. */
    public static Op put(String key, String value) {
        return put(key, value, PutOptions.DEFAULT);
    }

    /** Writes the key with these options. They can't have a TTL, or wait for all members or sites. */
    public static Op put(String key, String value, PutOptions options) {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
        return put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), options);
    }

    /** Writes a value of one of your own types. The codec runs at once. */
    public static <V> Op put(String key, V value, Codec<V> codec) {
        return put(key, value, codec, PutOptions.DEFAULT);
    }

    /** Like {@link #put(String, String, PutOptions)}, for a value of one of your own types. */
    public static <V> Op put(String key, V value, Codec<V> codec, PutOptions options) {
        requireNonNull(key, "key");
        requireNonNull(codec, "codec");
        ByteString bytes = ByteString.copyFromUtf8(key);
        return put(bytes, ValueEncoder.encode(codec, bytes, value), options);
    }

    /**
     * Reads the key, or the range that the options select. Do not set a consistency in the options: the step reads the
     * state that the transaction runs on.
     */
    public static Op get(ByteString key, GetOptions options) {
        RangeRequest request = options.toRequest(key);
        return new Op(
                () -> "get " + describe(key, request.getRangeEnd()),
                prefix -> RequestOp.newBuilder()
                        .setRequestRange(prefix.addTo(request))
                        .build());
    }

    /** Reads the key. */
    public static Op get(ByteString key) {
        return get(key, GetOptions.DEFAULT);
    }

    /** Reads the key. */
    public static Op get(String key) {
        return get(key, GetOptions.DEFAULT);
    }

    /**
     * Reads the key, or the range that the options select. Do not set a consistency in the options: the step reads the
     * state that the transaction runs on.
     */
    public static Op get(String key, GetOptions options) {
        requireNonNull(key, "key");
        return get(ByteString.copyFromUtf8(key), options);
    }

    /** Deletes the key. */
    public static Op delete(ByteString key) {
        return delete(KeyRange.single(key));
    }

    /** Deletes the key. */
    public static Op delete(String key) {
        return delete(KeyRange.single(key));
    }

    /** Deletes all keys of the range. */
    public static Op delete(KeyRange range) {
        DeleteRangeRequest request = range.toDeletion();
        return new Op(
                () -> "delete " + describe(range.key(), range.end()),
                prefix -> RequestOp.newBuilder()
                        .setRequestDeleteRange(prefix.addTo(request))
                        .build());
    }

    /** Runs a nested transaction, at the revision of the outer one. It can't wait for all members or sites. */
    public static Op txn(Txn txn) {
        requireNonNull(txn, "txn");
        refuseIgnored(txn.wireAck());
        return new Op(
                () -> "a nested transaction",
                prefix -> RequestOp.newBuilder()
                        .setRequestTxn(txn.toRequest(prefix))
                        .build());
    }

    private static void refuseIgnored(io.lockstep.api.Ack ack) {
        if (ack == Ack.ALL.wire() || ack == Ack.SITES.wire()) {
            throw new IllegalArgumentException(
                    "a step of a transaction can't have " + ack + ": call ack() on the outermost transaction");
        }
    }

    /** Returns the operation with this prefix added to its keys. No keyspace adds a further prefix. */
    Op in(KeyPrefix prefix) {
        RequestOp stored = toMessage(prefix);
        return new Op(description, other -> stored);
    }

    RequestOp toMessage(KeyPrefix prefix) {
        return message.apply(prefix);
    }

    /** Names the operation and its key, but no value, like {@code put jobs/1}. A range is its first key and three dots. */
    @Override
    public String toString() {
        return description.get();
    }

    static String describe(ByteString key, ByteString rangeEnd) {
        return key.toStringUtf8() + (rangeEnd.isEmpty() ? "" : "...");
    }
}
