package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The keys of one revision after the other, with as much of the server's transactions as an {@link AcquireRule} needs. */
final class FakeStore {
    private final NavigableMap<ByteString, KeyValue> keys =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private long revision = 1;

    /** Creates or changes the key, and returns the revision that created it. */
    long put(ByteString key, ByteString value) {
        revision++;
        KeyValue before = keys.get(key);
        long created = before == null ? revision : before.getCreateRevision();
        keys.put(
                key,
                KeyValue.newBuilder()
                        .setKey(key)
                        .setValue(value)
                        .setLease(1)
                        .setCreateRevision(created)
                        .setModRevision(revision)
                        .build());
        return created;
    }

    /** Runs a step of the client's, and returns the keys that it has changed. */
    List<ByteString> run(Op step) {
        return run(Txn.of(step).toRequest().getSuccess(0));
    }

    private List<ByteString> run(RequestOp step) {
        return switch (step.getRequestCase()) {
            case REQUEST_PUT -> {
                PutRequest put = step.getRequestPut();
                KeyValue before = keys.get(put.getKey());
                put(put.getKey(), put.getIgnoreValue() && before != null ? before.getValue() : put.getValue());
                yield List.of(put.getKey());
            }
            case REQUEST_DELETE_RANGE -> {
                delete(step.getRequestDeleteRange().getKey());
                yield List.of(step.getRequestDeleteRange().getKey());
            }
            case REQUEST_TXN -> {
                TxnRequest txn = step.getRequestTxn();
                yield txn.getCompareList().stream().allMatch(this::holds)
                        ? txn.getSuccessList().stream()
                                .flatMap(each -> run(each).stream())
                                .toList()
                        : List.of();
            }
            case REQUEST_RANGE, REQUEST_NOT_SET -> throw new IllegalArgumentException("unexpected: " + step);
        };
    }

    void delete(ByteString key) {
        revision++;
        keys.remove(key);
    }

    /** Without any key, a condition is about a missing one. */
    boolean holds(io.lockstep.api.Compare condition) {
        List<KeyValue> found =
                range(condition.getKey(), condition.getRangeEnd()).toList();
        return (found.isEmpty() ? List.of(KeyValue.getDefaultInstance()) : found)
                .stream().allMatch(each -> switch (condition.getTarget()) {
                    case MOD -> each.getModRevision() == condition.getModRevision();
                    case CREATE -> each.getCreateRevision() == condition.getCreateRevision();
                    case VERSION, VALUE, LEASE, UNRECOGNIZED ->
                        throw new IllegalArgumentException("unexpected: " + condition);
                });
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    AcquireRule.QueueState readQueue(AcquireRule rule, long created) {
        List<RangeResponse> reads = new ArrayList<>();
        for (Op read : rule.queueReads(created)) {
            reads.add(range(Txn.of(read).toRequest().getSuccess(0).getRequestRange()));
        }
        return new AcquireRule.QueueState(revision, reads);
    }

    private RangeResponse range(RangeRequest request) {
        Comparator<KeyValue> byAge = Comparator.comparingLong(KeyValue::getCreateRevision);
        long newest = request.getMaxCreateRevision() == 0 ? Long.MAX_VALUE : request.getMaxCreateRevision();
        List<KeyValue> found = range(request.getKey(), request.getRangeEnd())
                .filter(each -> each.getCreateRevision() <= newest)
                .sorted(request.getSortOrder() == SortOrder.DESCEND ? byAge.reversed() : byAge)
                .limit(request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit())
                .toList();
        return RangeResponse.newBuilder().addAllKvs(found).build();
    }

    private Stream<KeyValue> range(ByteString start, ByteString end) {
        return (end.isEmpty() ? keys.subMap(start, true, start, true) : keys.subMap(start, end)).values().stream();
    }
}
