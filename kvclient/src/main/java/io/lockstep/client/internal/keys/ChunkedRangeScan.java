package io.lockstep.client.internal.keys;

import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ReadPath;
import io.lockstep.client.ClientException;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.proto.range.RangeChunkingRules;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Reads a range of any length in chunks, all as of one revision. Blocks the caller's thread, which also runs the
 * consumer.
 *
 * <p>An ordinary Range with the caller's consistency reads the first keys. So a short list costs one call, and a long
 * list has its revision and count from the start. A RangeStream at that revision reads the rest. If the stream fails
 * for any reason, an ordinary Range reads the next page, and so finds another member, renews the token, or reports the
 * failure. A stream that delivered nothing is not tried again, so servers without RangeStream are read page by page.
 */
public final class ChunkedRangeScan {
    /** The number of keys in the first read. It is small, since the size of the values is not known yet. */
    public static final int FIRST_KEYS = 32;

    private final RpcCaller caller;
    private final Consumer<RangeResponse> consumer;

    /** The header, count and {@code more} of the whole response. */
    private final RangeResponse whole;

    /** The request's limit, or {@link Long#MAX_VALUE}. */
    private final long limit;

    /** The request for the keys that have not been delivered yet. */
    private RangeRequest rest;

    private long delivered;
    private boolean complete;
    private final PageSize pageSize = new PageSize(FIRST_KEYS);

    private ChunkedRangeScan(
            RpcCaller caller, RangeRequest request, RangeResponse first, Consumer<RangeResponse> consumer) {
        this.caller = caller;
        this.consumer = consumer;
        this.limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
        this.whole =
                first.toBuilder().clearKvs().setMore(limit < first.getCount()).build();
        this.rest = atRevisionOf(first, request).build();
    }

    /** @param firstRead makes the first call, directly or through a session */
    public static void run(
            RpcCaller caller,
            Function<RangeRequest, CompletableFuture<RangeResponse>> firstRead,
            RangeRequest request,
            Consumer<RangeResponse> consumer) {
        boolean inChunks = mayBeLong(request)
                && RangeChunkingRules.isInKeyOrder(request)
                && !RangeChunkingRules.filtersRevisions(request);
        if (!inChunks) {
            consumer.accept(BlockingCallAdapter.await(() -> firstRead.apply(request)));
            return;
        }
        // Clear the sort order, or etcd reads all keys before it applies the limit.
        RangeResponse first = read(
                new PageSize(FIRST_KEYS),
                keys -> firstRead.apply(
                        request.toBuilder().clearSortOrder().setLimit(keys).build()));
        if (first.getMore()) {
            new ChunkedRangeScan(caller, request, first, consumer).readAll(first, request);
        } else {
            consumer.accept(first);
        }
    }

    /** Reads a page, and again with fewer keys if it arrives too slowly. */
    private static RangeResponse read(PageSize size, LongFunction<CompletableFuture<RangeResponse>> withLimit) {
        while (true) {
            try {
                return BlockingCallAdapter.await(() -> withLimit.apply(size.keys()));
            } catch (ClientException failed) {
                if (!size.shrinkIfSlow(failed)) {
                    throw failed;
                }
            }
        }
    }

    private static boolean mayBeLong(RangeRequest request) {
        return !RangeChunkingRules.isAlwaysShort(request)
                && (request.getLimit() <= 0 || request.getLimit() > FIRST_KEYS);
    }

    /**
     * Pins the request to the revision of the first response, so that every member returns the same keys. A Lockstep
     * member can wait for that revision by itself; an etcd member needs a linearizable read to be sure to have it.
     */
    private static RangeRequest.Builder atRevisionOf(RangeResponse first, RangeRequest request) {
        long newest = first.getHeader().getRevision();
        boolean ofLockstep = first.getHeader().getServed() != ReadPath.READ_PATH_UNSET;
        return request.toBuilder()
                .clearSortOrder()
                .clearMaxStalenessMillis()
                .setRevision(request.getRevision() > 0 ? request.getRevision() : newest)
                .setMinRevision(newest)
                .setSerializable(ofLockstep || request.getSerializable());
    }

    private void readAll(RangeResponse first, RangeRequest request) {
        deliver(first, false);
        boolean streams = true;
        while (!complete) {
            streams = streams && stream(RpcCaller.isNear(request));
            if (!complete) {
                readPage();
            }
        }
        if (delivered < Math.min(limit, whole.getCount())) {
            throw caller.refusal(
                    Status.Code.ABORTED,
                    "the list had " + whole.getCount() + " keys at revision " + rest.getRevision()
                            + ", but ended after " + delivered
                            + ": the cluster was replaced meanwhile, so read the list again");
        }
    }

    /** Reads the remaining keys from a stream, and returns whether the stream delivered any. */
    private boolean stream(boolean near) {
        long before = delivered;
        EndpointBalancer balancer = caller.balancer();
        try (RangeChunkStream chunks = new RangeChunkStream(balancer, caller.timeout())) {
            chunks.start(near ? balancer.nearest(List.of(), rest) : balancer.current(), rest);
            for (RangeResponse chunk = chunks.next(); chunk != null; chunk = chunks.next()) {
                deliver(chunk, chunk.hasHeader());
            }
        }
        return delivered > before;
    }

    private void readPage() {
        RangeResponse page = read(
                pageSize,
                keys -> caller.range(rest.toBuilder()
                        .setLimit(Math.min(keys, limit - delivered))
                        .build()));
        deliver(page, !page.getMore() || page.getKvsCount() == 0);
    }

    private void deliver(RangeResponse chunk, boolean last) {
        int keys = chunk.getKvsCount();
        delivered += keys;
        complete = last || delivered >= limit;
        if (keys > 0) {
            pageSize.onPage(chunk);
            rest = RangeChunkingRules.after(rest, chunk);
            consumer.accept(whole.toBuilder().addAllKvs(chunk.getKvsList()).build());
        }
    }
}
