package io.lockstep.node.state.mvcc;

import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.write.AddRequest;
import java.util.List;

/**
 * Computes the space that a write is charged against the quota, by etcd's formula. A write that costs 0 is accepted
 * even when the quota is used up.
 */
public final class WriteQuotaCost {
    /** The charge for a version in addition to its key and value. */
    private static final int VERSION_OVERHEAD_BYTES = 256;

    public static final long LEASE_BYTES = 64;

    private WriteQuotaCost() {}

    public static long of(PutRequest put) {
        return VERSION_OVERHEAD_BYTES + put.getKey().size() + put.getValue().size();
    }

    /** Returns the cost of the more expensive branch, because it is not yet known which one will run. */
    public static long of(TxnRequest txn) {
        return Math.max(of(txn.getSuccessList()), of(txn.getFailureList()));
    }

    /** Returns the cost of versions that are copied from another site. */
    public static long ofCopies(List<KeyValue> kvs) {
        return kvs.stream()
                .mapToLong(kv -> VERSION_OVERHEAD_BYTES
                        + kv.getKey().size()
                        + kv.getValue().size())
                .sum();
    }

    /** Returns the cost of changes from another site. Deletions cost nothing. */
    public static long ofChanges(List<Event> events) {
        return ofCopies(events.stream()
                .filter(event -> event.getType() == Event.EventType.PUT)
                .map(Event::getKv)
                .toList());
    }

    /** Returns the cost of a page of a shared prefix. Deletions cost nothing. */
    public static long of(Page page) {
        return page.getRowsList().stream()
                .flatMapToLong(row -> row.getVersionsList().stream()
                        .filter(version -> !version.getDeleted())
                        .mapToLong(version -> VERSION_OVERHEAD_BYTES
                                + row.getKey().size()
                                + version.getValue().size()))
                .sum();
    }

    public static long of(AddRequest add) {
        return VERSION_OVERHEAD_BYTES + add.getKey().size();
    }

    public static long of(ResolveRequest resolve) {
        return resolve.getDelete()
                ? 0
                : VERSION_OVERHEAD_BYTES
                        + resolve.getKey().size()
                        + resolve.getValue().size();
    }

    private static long of(List<RequestOp> branch) {
        return branch.stream()
                .mapToLong(op -> op.hasRequestPut() ? of(op.getRequestPut()) : of(op.getRequestTxn()))
                .sum();
    }
}
