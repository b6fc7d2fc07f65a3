package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One read that searches a queue for its oldest free items. It builds the read and interprets the response, without I/O.
 *
 * <p>Thousands of items at the front may be waiting for their delay, each with a claim. To avoid fetching their keys
 * for every item behind them, the search starts at a cursor, and only counts the keys before it. Each claim belongs to
 * an item, so if there are as many claims as items before the cursor, none of those items is free. Otherwise the search
 * restarts at the front.
 *
 * @param from the item id to start at, or empty for the front
 * @param limit how many items to read
 */
record FreeItemSearch(QueueKeyLayout keys, ByteString from, long limit) {
    /** More than the candidates, because concurrent consumers have claimed some items since the cursor was set. */
    private static final int PAGE_ITEMS = 3 * DequeueCall.CANDIDATES;

    FreeItemSearch(QueueKeyLayout keys, ByteString from) {
        this(keys, from, PAGE_ITEMS);
    }

    Txn readTxn() {
        GetOptions names = GetOptions.DEFAULT.keysOnly();
        GetOptions count = GetOptions.DEFAULT.countOnly();
        Txn after = Txn.of(
                Op.get(
                        keys.claim(from),
                        names.range(KeyRange.prefix(keys.claims()).end())),
                Op.get(
                        keys.item(from),
                        names.range(KeyRange.prefix(keys.items()).end()).limit(limit)));
        return from.isEmpty()
                ? after
                : after.then(
                        Op.get(keys.claims(), count.range(keys.claim(from))),
                        Op.get(keys.items(), count.range(keys.item(from))));
    }

    /** Returns the next read, if this response is not enough to identify the oldest free items. */
    Optional<FreeItemSearch> next(TxnResponse response) {
        long claimsAfter = read(response, 0).getCount();
        if (!from.isEmpty() && read(response, 2).getCount() != read(response, 3).getCount()) {
            return Optional.of(new FreeItemSearch(keys, ByteString.EMPTY));
        }
        boolean tooFew = read(response, 1).getMore() && free(response).isEmpty();
        return tooFew ? Optional.of(new FreeItemSearch(keys, from, claimsAfter + PAGE_ITEMS)) : Optional.empty();
    }

    List<ByteString> free(TxnResponse response) {
        Set<ByteString> claimed = new HashSet<>(ids(read(response, 0), keys.claims()));
        return ids(read(response, 1), keys.items()).stream()
                .filter(id -> !claimed.contains(id))
                .limit(DequeueCall.CANDIDATES)
                .toList();
    }

    /**
     * Returns where the next search should start: at the first free item or, if none is free, at the last item read.
     */
    ByteString cursor(TxnResponse response) {
        List<ByteString> items = ids(read(response, 1), keys.items());
        return free(response).stream().findFirst().orElse(items.isEmpty() ? from : items.get(items.size() - 1));
    }

    private static RangeResponse read(TxnResponse response, int step) {
        return response.getResponses(step).getResponseRange();
    }

    private static List<ByteString> ids(RangeResponse found, ByteString prefix) {
        return found.getKvsList().stream()
                .map(each -> each.getKey().substring(prefix.size()))
                .toList();
    }
}
