package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.ClientException;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds all waiters and holders in a range, when unrelated keys have used up the limit of the first read. It reads the
 * range in pages and keeps only the waiters' keys, so the lock's name may have any amount of data below it. Its steps
 * run one at a time.
 */
final class WaiterScan {
    private static final int PAGE_KEYS = 500;

    private final RpcCaller caller;
    private final RangeRequest page;
    private final Predicate<KeyValue> isCaller;
    private final List<KeyValue> found = new ArrayList<>();
    private final CompletableFuture<List<KeyValue>> result = new CompletableFuture<>();

    private WaiterScan(RpcCaller caller, RangeRequest page, Predicate<KeyValue> isCaller) {
        this.caller = caller;
        this.page = page;
        this.isCaller = isCaller;
    }

    /**
     * Returns the waiters that the first read would have found without its limit, in no particular order.
     *
     * @param revision the revision of the first read
     */
    static CompletableFuture<List<KeyValue>> run(
            RpcCaller caller, RangeRequest first, long revision, Predicate<KeyValue> isCaller) {
        RangeRequest page = RangeRequest.newBuilder()
                .setRangeEnd(first.getRangeEnd())
                .setRevision(revision)
                .setLimit(PAGE_KEYS)
                .build();
        WaiterScan scan = new WaiterScan(caller, page, isCaller);
        scan.readFrom(first.getKey());
        return scan.result;
    }

    /**
     * Whether the scan failed because its revision was compacted. The caller can then start again with a new first
     * read.
     */
    static boolean isOutdated(@Nullable Throwable failure) {
        return failure instanceof ClientException known && known.code() == Status.Code.OUT_OF_RANGE;
    }

    private void readFrom(ByteString key) {
        caller.range(page.toBuilder().setKey(key).build()).whenComplete((response, failure) -> {
            if (response == null) {
                result.completeExceptionally(Futures.cause(failure));
                return;
            }
            response.getKvsList().stream().filter(isCaller).forEach(found::add);
            if (response.getMore()) {
                readFrom(response.getKvs(response.getKvsCount() - 1).getKey().concat(ByteString.copyFrom(new byte[1])));
            } else {
                result.complete(found);
            }
        });
    }
}
