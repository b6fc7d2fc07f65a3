package io.lockstep.node;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.read.Position;
import io.lockstep.node.read.RoundQuestion;
import io.lockstep.node.site.FollowedSite;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Asks the site that this one follows for its newest revision, on behalf of a round of reads. */
record SourceRevision(FollowedSite site, Duration patience) implements RoundQuestion {
    @Override
    public CompletableFuture<Position> ask() {
        long followed = site.record().getSource().getClusterId();
        return site.client()
                .map(client -> client.newest(patience).thenApply(newest -> {
                    if (followed != 0 && newest.clusterId() != followed) {
                        // Another cluster answers at this address: its revisions mean nothing here.
                        throw unreachable();
                    }
                    return new Position(0, newest.revision());
                }))
                .orElseGet(() -> CompletableFuture.failedFuture(unreachable()));
    }

    private static KvException unreachable() {
        return new KvException.Failed(KvError.SOURCE_UNREACHABLE);
    }
}
