package io.lockstep.cli.share;

import com.google.protobuf.ByteString;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.GoStyleFormat;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads the open conflicts of a range of keys, page by page. */
final class PagedConflictReader {
    private final KvClient client;
    private ConflictsRequest next;
    private boolean isComplete;

    PagedConflictReader(KvClient client, KeyRange range, boolean values) {
        this.client = client;
        this.next = request(range).setWithoutValues(!values).build();
    }

    private static ConflictsRequest.Builder request(KeyRange range) {
        return ConflictsRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end());
    }

    /** Reads the conflict of one key, with its values. */
    static CompletableFuture<Optional<Conflict>> of(KvClient client, ByteString key) {
        return client.raw()
                .conflicts(request(KeyRange.single(key)).build())
                .thenApply(page -> page.getConflictsList().stream().findFirst());
    }

    /** Reads the conflict of one key, and fails if it has none. */
    static Conflict require(KvClient client, ByteString key) {
        return InterruptibleWait.await(of(client, key))
                .orElseThrow(() -> new CommandFailed(GoStyleFormat.quote(key)
                        + " has no open conflict at this site: \"kv conflicts list\" shows the keys that have one"));
    }

    /** Returns the next page, or an empty list at the end. */
    List<Conflict> next() {
        if (isComplete) {
            return List.of();
        }
        ConflictsResponse page = InterruptibleWait.await(client.raw().conflicts(next));
        isComplete = !page.getMore();
        if (!isComplete) {
            ByteString last = page.getConflicts(page.getConflictsCount() - 1).getKey();
            next = next.toBuilder().setKey(last.concat(PagedKeyReader.ZERO)).build();
        }
        return page.getConflictsList();
    }
}
