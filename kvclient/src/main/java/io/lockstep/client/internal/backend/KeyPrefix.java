package io.lockstep.client.internal.backend;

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
 * The prefix that the keys of a keyspace have in the store. Adds it to requests, and removes it from responses.
 *
 * <p>An empty key stays empty, so that the server refuses it. Otherwise it would become the bare prefix, a key that the
 * keyspace's range of all keys does not contain.
 */
public record KeyPrefix(ByteString bytes) {
    public static final KeyPrefix NONE = new KeyPrefix(ByteString.EMPTY);

    /** The range end that means "no upper bound". */
    private static final ByteString OPEN = KeyRange.from("").end();

    public KeyPrefix then(String more) {
        return then(new KeyPrefix(ByteString.copyFromUtf8(more)));
    }

    public KeyPrefix then(KeyPrefix more) {
        return new KeyPrefix(bytes.concat(more.bytes));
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

    public ByteString addTo(ByteString key) {
        return key.isEmpty() ? key : bytes.concat(key);
    }

    public ByteString removeFrom(ByteString key) {
        return key.substring(bytes.size());
    }

    /** Adds the prefix to a range. A range without an upper bound then ends after the last key with the prefix. */
    public KeyRange addTo(KeyRange range) {
        ByteString end = range.end().equals(OPEN) ? KeyRange.prefix(bytes).end() : addTo(range.end());
        return new KeyRange(addTo(range.key()), end);
    }

    private KeyRange addTo(ByteString key, ByteString end) {
        return addTo(new KeyRange(key, end));
    }

    public RangeRequest addTo(RangeRequest request) {
        KeyRange range = addTo(request.getKey(), request.getRangeEnd());
        return request.toBuilder().setKey(range.key()).setRangeEnd(range.end()).build();
    }

    public PutRequest addTo(PutRequest request) {
        return request.toBuilder().setKey(addTo(request.getKey())).build();
    }

    public DeleteRangeRequest addTo(DeleteRangeRequest request) {
        KeyRange range = addTo(request.getKey(), request.getRangeEnd());
        return request.toBuilder().setKey(range.key()).setRangeEnd(range.end()).build();
    }

    public Compare addTo(Compare condition) {
        KeyRange range = addTo(condition.getKey(), condition.getRangeEnd());
        return condition.toBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .build();
    }

    public WatchCreateRequest addTo(WatchCreateRequest request) {
        KeyRange range = addTo(request.getKey(), request.getRangeEnd());
        return request.toBuilder().setKey(range.key()).setRangeEnd(range.end()).build();
    }

    public KeyValue removeFrom(KeyValue stored) {
        return stored.toBuilder().setKey(removeFrom(stored.getKey())).build();
    }

    public RangeResponse removeFrom(RangeResponse response) {
        RangeResponse.Builder changed = response.toBuilder().clearKvs();
        response.getKvsList().forEach(each -> changed.addKvs(removeFrom(each)));
        return changed.build();
    }

    /**
     * Removes the prefix from the keys that the transaction has read. Other results stay unchanged, since a keyspace
     * does not expose them.
     */
    public TxnResponse removeFrom(TxnResponse response) {
        TxnResponse.Builder changed = response.toBuilder();
        for (ResponseOp.Builder step : changed.getResponsesBuilderList()) {
            if (step.hasResponseRange()) {
                step.setResponseRange(removeFrom(step.getResponseRange()));
            } else if (step.hasResponseTxn()) {
                step.setResponseTxn(removeFrom(step.getResponseTxn()));
            }
        }
        return changed.build();
    }

    public WatchResponse removeFrom(WatchResponse response) {
        WatchResponse.Builder changed = response.toBuilder();
        for (Event.Builder event : changed.getEventsBuilderList()) {
            event.setKv(removeFrom(event.getKv()));
            if (event.hasPrevKv()) {
                event.setPrevKv(removeFrom(event.getPrevKv()));
            }
        }
        return changed.build();
    }
}
