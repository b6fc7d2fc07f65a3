package io.lockstep.node.rpc.kv;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a branch of a transaction changes no key twice. Deletions may overlap each other. A put may overlap
 * neither another put nor a deletion, unless the two are in opposite branches of the same nested transaction.
 *
 * <p>This is the check of etcd 3.5.30, which misses two cases: a deletion with an open end (a range_end of one zero
 * byte), and a nested deletion that follows another nested transaction with the put. Such a transaction may be valid,
 * for example if only one of the nested branches can run, so it passes here too. If it does change a key twice, it is
 * rejected when it is applied.
 *
 * <p>The cost is O(n log n) in the number of operations, because any client can make an event loop run this check.
 */
final class TxnDuplicateKeyCheck {
    private static final Comparator<ByteString> BYTES = ByteString.unsignedLexicographicalComparator();
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** The keys that are put. A sorted set, because a client could choose keys whose hashes collide. */
    private final Set<ByteString> puts = new TreeSet<>(BYTES);

    /** The disjoint intervals of deleted keys, from their first key to their exclusive end. */
    private final TreeMap<ByteString, ByteString> deletions = new TreeMap<>(BYTES);

    private TxnDuplicateKeyCheck() {}

    /** @throws KvException.Rejected DUPLICATE_KEY */
    static void check(List<RequestOp> branch) {
        of(branch);
    }

    private static TxnDuplicateKeyCheck of(List<RequestOp> branch) {
        TxnDuplicateKeyCheck changes = new TxnDuplicateKeyCheck();
        List<TxnRequest> nested = new ArrayList<>();
        for (RequestOp op : branch) {
            switch (op.getRequestCase()) {
                case REQUEST_DELETE_RANGE -> changes.addDeletion(op.getRequestDeleteRange());
                case REQUEST_PUT -> changes.addPut(op.getRequestPut().getKey());
                case REQUEST_TXN -> nested.add(op.getRequestTxn());
                case REQUEST_RANGE, REQUEST_NOT_SET -> {}
            }
        }
        List<ByteString> own = List.copyOf(changes.puts);
        nested.forEach(changes::addNested);
        own.forEach(changes::refuseIfDeleted);
        return changes;
    }

    private void addPut(ByteString key) {
        if (!puts.add(key)) {
            throw new KvException.Rejected(KvError.DUPLICATE_KEY);
        }
    }

    private void addDeletion(DeleteRangeRequest request) {
        ByteString from = request.getKey();
        ByteString end = request.getRangeEnd();
        if (end.isEmpty()) {
            insert(from, from.concat(ZERO));
        } else if (BYTES.compare(from, end) < 0) {
            insert(from, end);
        }
    }

    private void insert(ByteString from, ByteString end) {
        ByteString start = from;
        ByteString stop = end;
        Map.@Nullable Entry<ByteString, ByteString> before = deletions.floorEntry(from);
        if (before != null && BYTES.compare(before.getValue(), from) >= 0) {
            start = before.getKey();
        }
        // Merge every interval that starts inside the new one. Each is merged only once, so all inserts together cost
        // O(n log n).
        Map.@Nullable Entry<ByteString, ByteString> inside = deletions.ceilingEntry(start);
        while (inside != null && BYTES.compare(inside.getKey(), stop) <= 0) {
            stop = BYTES.compare(stop, inside.getValue()) >= 0 ? stop : inside.getValue();
            deletions.remove(inside.getKey());
            inside = deletions.ceilingEntry(start);
        }
        deletions.put(start, stop);
    }

    private void refuseIfDeleted(ByteString key) {
        Map.@Nullable Entry<ByteString, ByteString> interval = deletions.floorEntry(key);
        if (interval != null && BYTES.compare(key, interval.getValue()) < 0) {
            throw new KvException.Rejected(KvError.DUPLICATE_KEY);
        }
    }

    /**
     * Adds a nested transaction. Each of its branches is checked against the operations outside it. The two branches
     * are not checked against each other, because only one of them runs.
     */
    private void addNested(TxnRequest txn) {
        TxnDuplicateKeyCheck success = of(txn.getSuccessList());
        TxnDuplicateKeyCheck failure = of(txn.getFailureList());
        for (TxnDuplicateKeyCheck branch : List.of(success, failure)) {
            for (ByteString key : branch.puts) {
                if (puts.contains(key)) {
                    throw new KvException.Rejected(KvError.DUPLICATE_KEY);
                }
                refuseIfDeleted(key);
            }
        }
        puts.addAll(success.puts);
        puts.addAll(failure.puts);
        success.deletions.forEach(this::insert);
        failure.deletions.forEach(this::insert);
    }
}
