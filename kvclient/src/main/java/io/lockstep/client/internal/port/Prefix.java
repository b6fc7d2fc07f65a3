package io.lockstep.client.internal.port;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.KeyRange;
import java.util.Objects;

/**
 * The prefix that the keys of a keyspace have in the store. Adds it to requests, and removes it from answers.
 *
 * <p>An empty key stays empty, so that the server refuses it. Otherwise it would become the bare prefix, a key that the
 * keyspace's range of all keys does not contain.
 */
public record Prefix(ByteString bytes) {
    public static final Prefix NONE = new Prefix(ByteString.EMPTY);

    /** The range end that means "no upper bound". */
    private static final ByteString OPEN = KeyRange.from("").end();

    public Prefix then(String more) {
        return then(new Prefix(ByteString.copyFromUtf8(more)));
    }

    public Prefix then(Prefix more) {
        return new Prefix(bytes.concat(more.bytes));
    }

    /** Returns the full, prefixed name of a lock or another recipe. Unlike a key, the name may be empty. */
    public ByteString name(String name) {
        return then(Objects.requireNonNull(name, "the name is null")).bytes;
    }

    /**
     * Like {@link #name}, but rejects the empty name: such a lock would wait for every leased key that starts with "/".
     */
    public ByteString nonEmptyName(String name) {
        if (name(name).size() == bytes.size()) {
            throw new IllegalArgumentException("the name is empty: give one that no other lock or latch has");
        }
        return name(name);
    }

    public ByteString added(ByteString key) {
        return key.isEmpty() ? key : bytes.concat(key);
    }

    public ByteString removed(ByteString key) {
        return key.substring(bytes.size());
    }

    /** Adds the prefix to a range. A range without an upper bound then ends after the last key with the prefix. */
    public KeyRange added(KeyRange range) {
        ByteString end = range.end().equals(OPEN) ? KeyRange.prefix(bytes).end() : added(range.end());
        return new KeyRange(added(range.key()), end);
    }

    private KeyRange added(ByteString key, ByteString end) {
        return added(new KeyRange(key, end));
    }

    public RangeRequest added(RangeRequest request) {
        KeyRange range = added(request.getKey(), request.getRangeEnd());
        return request.toBuilder().setKey(range.key()).setRangeEnd(range.end()).build();
    }

    public PutRequest added(PutRequest request) {
        return request.toBuilder().setKey(added(request.getKey())).build();
    }

    public DeleteRangeRequest added(DeleteRangeRequest request) {
        KeyRange range = added(request.getKey(), request.getRangeEnd());
        return request.toBuilder().setKey(range.key()).setRangeEnd(range.end()).build();
    }

    public Compare added(Compare condition) {
        KeyRange range = added(condition.getKey(), condition.getRangeEnd());
        return condition.toBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .build();
    }

    public WatchCreateRequest added(WatchCreateRequest request) {
        KeyRange range = added(request.getKey(), request.getRangeEnd());
        return request.toBuilder().setKey(range.key()).setRangeEnd(range.end()).build();
    }

    public KeyValue removed(KeyValue stored) {
        return stored.toBuilder().setKey(removed(stored.getKey())).build();
    }

    public RangeResponse removed(RangeResponse answer) {
        RangeResponse.Builder changed = answer.toBuilder().clearKvs();
        answer.getKvsList().forEach(each -> changed.addKvs(removed(each)));
        return changed.build();
    }

    /**
     * Removes the prefix from the keys that the transaction has read. Other results stay unchanged, since a keyspace
     * does not expose them.
     */
    public TxnResponse removed(TxnResponse answer) {
        TxnResponse.Builder changed = answer.toBuilder();
        for (ResponseOp.Builder step : changed.getResponsesBuilderList()) {
            if (step.hasResponseRange()) {
                step.setResponseRange(removed(step.getResponseRange()));
            } else if (step.hasResponseTxn()) {
                step.setResponseTxn(removed(step.getResponseTxn()));
            }
        }
        return changed.build();
    }

    public WatchResponse removed(WatchResponse answer) {
        WatchResponse.Builder changed = answer.toBuilder();
        for (Event.Builder event : changed.getEventsBuilderList()) {
            event.setKv(removed(event.getKv()));
            if (event.hasPrevKv()) {
                event.setPrevKv(removed(event.getPrevKv()));
            }
        }
        return changed.build();
    }
}
