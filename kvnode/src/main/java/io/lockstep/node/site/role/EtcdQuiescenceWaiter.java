package io.lockstep.node.site.role;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceHeadRevision;
import io.lockstep.node.state.mvcc.AllChangesFilter;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.site.Site;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Waits until the writers of a plain etcd have stopped. An etcd can't be made to refuse writes, so this waits until its
 * revision has stayed the same for 5 s.
 */
final class EtcdQuiescenceWaiter {
    private static final Duration RESPONSE = Duration.ofSeconds(1);
    private static final long PAUSE_MILLIS = 200;
    /** The error message names this many keys, which is enough to recognise a writer. */
    private static final int NAMED_KEYS = 3;

    private static final ChangeChunk.Limit NEWEST_CHANGES = new ChangeChunk.Limit(100, 1 << 20, 1 << 20);

    private final LocalSiteContext self;
    private final EtcdLeaseFetcher leases = new EtcdLeaseFetcher();

    private final QuiescenceTimer quiescence = new QuiescenceTimer();

    EtcdQuiescenceWaiter(LocalSiteContext self) {
        this.self = self;
    }

    /**
     * Polls until the etcd's writers have stopped. The future fails with {@link KvException.Failed} at the deadline.
     */
    CompletableFuture<PlannedSwitchover.Yielded> awaitQuiescence(SourceClient etcd, long deadlineNanos) {
        long askedNanos = System.nanoTime();
        return etcd.head(RESPONSE)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(PlannedSwitchover.unreachable(failure)))
                .thenCompose(head -> {
                    long now = System.nanoTime();
                    if (quiescence.isQuiescent(head.revision(), askedNanos, now)) {
                        return leases.of(etcd, self)
                                .exceptionallyCompose(failure ->
                                        CompletableFuture.failedFuture(PlannedSwitchover.unreachable(failure)))
                                .thenApply(found -> new PlannedSwitchover.Yielded(stateOf(head), found));
                    }
                    if (deadlineNanos - now < TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS)) {
                        return CompletableFuture.failedFuture(new KvException.Failed(
                                KvError.SITE_NOT_READY,
                                "etcd must have had no writes for 5 s, but its newest revision " + head.revision()
                                        + " is only " + quiescence.millis(now) + " ms old" + writers()));
                    }
                    return CompletableFuture.supplyAsync(
                                    () -> awaitQuiescence(etcd, deadlineNanos), self.after(PAUSE_MILLIS))
                            .thenCompose(Function.identity());
                });
    }

    private static SiteState stateOf(SourceHeadRevision etcd) {
        return RemoteSiteDescriptions.etcd(
                Site.newBuilder().setClusterId(etcd.clusterId()).build(), etcd.revision());
    }

    /** Names the most recently written keys, as a hint to which client is still writing. */
    private String writers() {
        Set<String> keys = new LinkedHashSet<>();
        try (ReadView view = self.views().get()) {
            long from = Math.max(view.compactRevision() + 1, view.revision() - NAMED_KEYS + 1);
            for (KeyChange change :
                    view.changes(from, NEWEST_CHANGES, new AllChangesFilter()).changes()) {
                keys.add(change.key().toStringUtf8());
            }
        }
        return keys.isEmpty()
                ? ""
                : keys.stream().limit(NAMED_KEYS).collect(Collectors.joining("\", \"", "; written last: \"", "\""));
    }
}
