package io.lockstep.cli.scan;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.client.ClientException;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.internal.keys.PageSize;
import io.lockstep.proto.range.KeyspacePaginator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the keys of a range at one revision, page by page. It fetches the next page while the caller uses one. */
public final class PagedKeyReader {
    /** In etcd's API this is the smallest key, and as a range end it means that the range has no end. */
    public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private static final int FIRST_PAGE = 100;

    /** The limit of a page with several keys. Huge values may follow tiny ones, when a page has 10,000 keys. */
    private static final int MAX_PAGE_BYTES = 8 << 20;

    private final KvClient client;
    private final long revision;
    private final KeyspacePaginator paginator;
    private final ByteString end;
    private final PageSize pageSize = new PageSize(FIRST_PAGE);
    private boolean isComplete;
    private CompletableFuture<RangeResponse> next;

    /** Reads all keys. */
    public PagedKeyReader(KvClient client, long revision) {
        this(client, revision, KeyRange.from(ZERO));
    }

    public PagedKeyReader(KvClient client, long revision, KeyRange range) {
        this.client = client;
        this.revision = revision;
        this.paginator = new KeyspacePaginator(range.key());
        this.end = range.end();
        this.next = ask();
    }

    public long revision() {
        return revision;
    }

    /** Builds a read at a revision that is known to be committed. */
    public static RangeRequest.Builder at(long revision, KeyRange range) {
        return RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setRevision(revision)
                .setMinRevision(revision); // any member with this revision may answer; etcd ignores the field
    }

    /** Returns whether the revision of a request from {@link #at} is not compacted. */
    public static boolean isReadable(KvClient client, RangeRequest.Builder request) {
        try {
            InterruptibleWait.await(
                    client.raw().range(request.setCountOnly(true).build()));
            return true;
        } catch (ClientException failed) {
            if (ErrorExplainer.isCompacted(failed)) {
                return false;
            }
            throw failed;
        }
    }

    private CompletableFuture<RangeResponse> ask() {
        KeyRange part = KeyRange.between(paginator.from(), isLastPart() ? end : paginator.end());
        int maxBytes = pageSize.keys() > 1 ? MAX_PAGE_BYTES : Integer.MAX_VALUE;
        return client.raw().page(at(revision, part).setLimit(pageSize.keys()).build(), maxBytes);
    }

    private boolean isLastPart() {
        return paginator.end().equals(ZERO)
                || (!end.equals(ZERO)
                        && ByteString.unsignedLexicographicalComparator().compare(paginator.end(), end) >= 0);
    }

    /** Waits for the next page. If the page is too large, or the link too thin, retries with fewer keys. */
    private RangeResponse await() {
        while (true) {
            try {
                return InterruptibleWait.await(next);
            } catch (ClientException failed) {
                boolean hasShrunk = failed.code() == Status.Code.RESOURCE_EXHAUSTED
                        ? pageSize.shrink()
                        : pageSize.shrinkIfSlow(failed);
                if (!hasShrunk) {
                    throw failed;
                }
                next = ask();
            }
        }
    }

    /** Returns the next page, or an empty list at the end. */
    public List<KeyValue> next() {
        List<KeyValue> pairs = List.of();
        while (pairs.isEmpty() && !isComplete) {
            RangeResponse page = await();
            pairs = page.getKvsList();
            isComplete = !page.getMore() && isLastPart();
            paginator.onPage(page, pageSize.keys());
            pageSize.onPage(page);
            if (!isComplete) {
                next = ask();
            }
        }
        return pairs;
    }
}
