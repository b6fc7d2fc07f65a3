package io.lockstep.node.site.follow;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceHeadRevision;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.site.SiteRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Refuses every other command, as a busy site may do. */
final class BusySite implements LocalStandbyNode {
    final CompletableFuture<Command> firstProposed = new CompletableFuture<>();
    final List<Place> placed = new ArrayList<>();
    /** The site inherits the prefix "shared/". The test completes {@link #rows} when they are to be here. */
    final CompletableFuture<?> askedForRows = new CompletableFuture<>();

    final CompletableFuture<Long> rows = new CompletableFuture<>();
    private boolean refuses;

    @Override
    public synchronized CompletableFuture<CommandResult> propose(Command.Builder command, long deadlineNanos) {
        firstProposed.complete(command.build());
        refuses = !refuses;
        if (refuses) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
        }
        placed.add(command.getPlace());
        return CompletableFuture.completedFuture(
                new CommandResult(1, 1, 1, SiteRecord.getDefaultInstance(), null, () -> {}));
    }

    @Override
    public SiteRecord site() {
        return SiteRecord.getDefaultInstance();
    }

    @Override
    public boolean leads() {
        return true;
    }

    @Override
    public long revision() {
        return 1;
    }

    @Override
    public long compactRevision() {
        return 0;
    }

    @Override
    public double keysPerRevision() {
        return 0;
    }

    @Override
    public boolean hasOtherTtl(long id, long ttlSeconds) {
        return false;
    }

    @Override
    public CompletableFuture<SourceHeadRevision> verify(SourceClient source) {
        return source.head(SourceClient.RESPONSE_TIMEOUT);
    }

    @Override
    public long keyCount() {
        return 0;
    }

    @Override
    public List<KeyValue> keys(ByteString from, int maxBytes) {
        return List.of();
    }

    @Override
    public CompletableFuture<?> copyUsers(SourceClient source) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isShared(ByteString key) {
        return key.toStringUtf8().startsWith("shared/");
    }

    @Override
    public CompletableFuture<Long> inherit(SourceClient source) {
        askedForRows.complete(null);
        return rows;
    }
}
