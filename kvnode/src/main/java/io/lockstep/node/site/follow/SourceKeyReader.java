package io.lockstep.node.site.follow;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.source.SiteMemory;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.range.KeyspacePaginator;
import io.lockstep.proto.range.PageHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the source's keys for a copy, in responses of bounded size. etcd's API limits a read only by its number of keys,
 * and huge keys or values may follow tiny ones. So a response that is too large is dropped unread, and fewer keys are
 * requested. Only the resync thread calls this class.
 */
final class SourceKeyReader {
    /** The size that responses should have. */
    static final int TARGET_BYTES = 1 << 20;

    /** After a response that was too large, the next requests ask for this part of its keys. */
    static final int SHRINK_FACTOR = 16;

    private static final int MAX_LISTED_KEYS = 5_000;

    /** @param isAdjacent whether the source has no key between the previous wanted key and this one */
    record Wanted(ByteString key, boolean isAdjacent) {}

    private final SourceClient source;
    private int listedKeys = MAX_LISTED_KEYS;

    /**
     * Whether each range needs its own call. A source may allow fewer operations in a transaction than etcd's default,
     * and before 3.5.7 an etcd over its quota refuses even those that only read. Event loops write this field; the
     * resync thread reads it.
     */
    private volatile boolean refusesTxn;

    SourceKeyReader(SourceClient source) {
        this.source = source;
    }

    /** Whether a read of fewer keys may succeed where this one has failed. */
    static boolean shouldShrink(Throwable failure, int keys) {
        return keys > 1 && SourceClient.codeOf(failure) == Status.Code.RESOURCE_EXHAUSTED;
    }

    /** A list and several fetches share the buffer. A single key can't be split. */
    private static int maxResponseBytes(int keys) {
        return keys == 1 ? SiteMemory.OF_PROCESS.responseBytes() : (int) (SiteMemory.OF_PROCESS.bufferBytes() / 6);
    }

    /** Returns the next page of keys without their values, and advances the ranges. Blocks. */
    List<KeyValue> list(KeyspacePaginator paginator, long revision) throws InterruptedException {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(paginator.from())
                .setRangeEnd(paginator.end())
                .setRevision(revision)
                .setLimit(listedKeys)
                .setKeysOnly(true)
                .build();
        int maxBytes = maxResponseBytes(listedKeys);
        RangeResponse page;
        try {
            page = BlockingWait.await(
                    PageHeader.read(request, rest -> source.downloadPage(rest, BlockingWait.TIMEOUT, maxBytes)));
        } catch (RuntimeException failed) {
            if (!shouldShrink(failed, listedKeys)) {
                throw failed;
            }
            listedKeys = Math.max(1, listedKeys / SHRINK_FACTOR);
            return list(paginator, revision);
        }
        paginator.onPage(page, listedKeys);
        if (page.getSerializedSize() < TARGET_BYTES / 2 && page.getKvsCount() > 0) {
            listedKeys = Math.min(MAX_LISTED_KEYS, 2 * listedKeys);
        }
        return page.getKvsList();
    }

    /** Fetches keys with their values. If that fails, see {@link #shouldShrink}. */
    CompletableFuture<List<KeyValue>> fetch(List<Wanted> keys, long revision) {
        List<RangeRequest> ranges = rangesOf(keys, revision);
        int maxBytes = maxResponseBytes(keys.size());
        return (refusesTxn ? readEach(ranges, maxBytes) : readAtOnce(ranges, maxBytes))
                .thenApply(responses -> responses.stream()
                        .flatMap(response -> response.getKvsList().stream())
                        .toList());
    }

    private static List<RangeRequest> rangesOf(List<Wanted> keys, long revision) {
        List<RangeRequest.Builder> ranges = new ArrayList<>();
        for (Wanted wanted : keys) {
            if (wanted.isAdjacent() && !ranges.isEmpty()) {
                ranges.get(ranges.size() - 1).setRangeEnd(SourceClient.keyAfter(wanted.key()));
            } else {
                ranges.add(RangeRequest.newBuilder().setKey(wanted.key()).setRevision(revision));
            }
        }
        return ranges.stream().map(RangeRequest.Builder::build).toList();
    }

    private CompletableFuture<List<RangeResponse>> readAtOnce(List<RangeRequest> ranges, int maxBytes) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        ranges.forEach(range -> txn.addSuccess(RequestOp.newBuilder().setRequestRange(range)));
        return source.download(KVGrpc.getTxnMethod(), txn.build(), BlockingWait.TIMEOUT, maxBytes)
                .thenApply(response -> response.getResponsesList().stream()
                        .map(ResponseOp::getResponseRange)
                        .toList())
                .exceptionallyCompose(failure -> {
                    Status.Code code = SourceClient.codeOf(failure);
                    if (SourceClient.isTooLarge(failure)
                            || (code != Status.Code.RESOURCE_EXHAUSTED && code != Status.Code.INVALID_ARGUMENT)) {
                        return CompletableFuture.failedFuture(KvException.causeOf(failure));
                    }
                    refusesTxn = true;
                    return readEach(ranges, maxBytes);
                });
    }

    private CompletableFuture<List<RangeResponse>> readEach(List<RangeRequest> ranges, int maxBytes) {
        List<CompletableFuture<RangeResponse>> responses = ranges.stream()
                .map(range -> read(range, maxBytes / ranges.size()))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(
                        all -> responses.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<RangeResponse> read(RangeRequest range, int maxBytes) {
        return source.download(KVGrpc.getRangeMethod(), range, BlockingWait.TIMEOUT, maxBytes);
    }
}
