package io.lockstep.node.state.mvcc;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import org.jspecify.annotations.Nullable;

/**
 * The filter, order and limit of a range request, by etcd's rules. Without a sort order or filters, only limit + 1 keys
 * are read; if the sort target is not the key, only these few are sorted. An unknown order or target sorts nothing.
 *
 * @param sorted whether the order differs from the stored one, which is ascending by key
 * @param readsAll whether the whole range is read before the limit is applied
 * @param limit the most keys to return, or {@link Long#MAX_VALUE} for no limit
 */
record RangeSortAndLimit(
        RevisionFilter filter, SortTarget target, boolean sorted, boolean descending, boolean readsAll, long limit) {
    static RangeSortAndLimit of(RangeRequest request) {
        RevisionFilter filter = RevisionFilter.of(request);
        SortOrder order = request.getSortOrder();
        SortTarget target = request.getSortTarget();
        boolean readsAll = request.getSortOrderValue() != SortOrder.NONE_VALUE || !filter.passesAll();
        if (order == SortOrder.NONE && target != SortTarget.KEY) {
            order = SortOrder.ASCEND;
        }
        boolean keyOrder = order != SortOrder.DESCEND && target == SortTarget.KEY;
        boolean sorted = !keyOrder
                && order != SortOrder.NONE
                && order != SortOrder.UNRECOGNIZED
                && target != SortTarget.UNRECOGNIZED;
        return new RangeSortAndLimit(
                filter,
                target,
                sorted,
                order == SortOrder.DESCEND,
                readsAll,
                request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE);
    }

    RangeResultCollector.InMemory inMemory() {
        long atMost = limit == Long.MAX_VALUE ? limit : limit + 1;
        if (!sorted) {
            return new RangeResultCollector.FirstByKey(filter, atMost);
        }
        return new RangeResultCollector.SmallestByOrder(
                filter, new KeyValueOrder(target, descending), readsAll, atMost);
    }

    /** Returns a collector that spills to the file, or null for a sort by value, which needs the values in memory. */
    @Nullable
    SpillingResultCollector writtenTo(ResponseSpillFile file) {
        if (!sorted) {
            return new SpillingResultCollector.FirstByKey(filter, limit, file);
        }
        return target == SortTarget.VALUE ? null : new SpillingResultCollector.ByNumber(this, file);
    }
}
