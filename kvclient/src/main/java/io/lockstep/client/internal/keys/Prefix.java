package io.lockstep.client.internal.keys;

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
 * What the keys of a keyspace begin with in the store. Adds it to requests, and removes it from the keys in answers.
 *
 * <p>An empty key stays empty, so that the server refuses it. Otherwise it would be the prefix itself, which a range of all
 * keys does not contain.
 */
public record Prefix(ByteString bytes) {
    public static final Prefix NONE = new Prefix(ByteString.EMPTY);

    /** As the end of a range: no end. */
    private static final ByteString OPEN = KeyRange.from("").end();

    public Prefix then(String more) {
        return then(new Prefix(ByteString.copyFromUtf8(more)));
    }

    public Prefix then(Prefix more) {
        return new Prefix(bytes.concat(more.bytes));
    }

    /** Returns the stored name of a lock or another recipe. Unlike a key, it may be empty. */
    public ByteString name(String name) {
        return then(Objects.requireNonNull(name, "the name is null")).bytes;
    }

    /** Like {@link #name}. A lock with the empty name would wait for every key below a slash that has a lease. */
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

    /** A range that is open at its end stops at the last key with the prefix. */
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

    WatchCreateRequest added(WatchCreateRequest request) {
        KeyRange range = added(request.getKey(), request.getRangeEnd());
        return request.toBuilder().setKey(range.key()).setRangeEnd(range.end()).build();
    }

    public KeyValue removed(KeyValue stored) {
        return stored.toBuilder().setKey(removed(stored.getKey())).build();
    }

    RangeResponse removed(RangeResponse answer) {
        RangeResponse.Builder changed = answer.toBuilder().clearKvs();
        answer.getKvsList().forEach(each -> changed.addKvs(removed(each)));
        return changed.build();
    }

    /** Changes only the reads. A keyspace shows nothing else of a transaction's steps. */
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

    WatchResponse removed(WatchResponse answer) {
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
