package io.lockstep.node.site;

import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Moves a standby to the new leading site after its source has yielded to that site.
 *
 * <p>The old source is now a standby too, so it shares the leading site's history. Its history could differ only before
 * a copy, and a copy compacts all earlier revisions. So if the old source can still serve this site's newest revision,
 * all three sites share that history, and this site can continue with the next revision. Otherwise an operator has to
 * decide.
 */
final class NextSource {
    private static final Duration ANSWER = Duration.ofSeconds(3);

    private final ThisSite self;
    private final FollowedSite others;

    NextSource(ThisSite self, FollowedSite others) {
        this.self = self;
        this.others = others;
    }

    /**
     * @param source the client for this site's current source
     * @param there the current source's record, which names the next source
     * @return the change to propose; fails if this site can't safely continue from the next source
     */
    CompletableFuture<SetSite> after(SourceClient source, SiteRecord there) {
        SiteRecord here = self.record();
        if (!hasHistoryOfItsSource(here) || !hasHistoryOfItsSource(there)) {
            return CompletableFuture.failedFuture(new HistoryMayDiffer());
        }
        RangeRequest newest = RangeRequest.newBuilder()
                .setKey(SourceClient.FIRST_KEY)
                .setRevision(self.revision())
                .setSerializable(true)
                .build();
        return source.call(KVGrpc.getRangeMethod(), newest, ANSWER)
                .thenCompose(readable -> requireLeading(there.getSource()))
                .thenApply(leads -> ThisSite.changeOf(here)
                        .setFollow(FollowSource.newBuilder()
                                .setSource(there.getSource())
                                .setEpoch(Math.max(here.getEpoch(), there.getEpoch())))
                        .build());
    }

    /**
     * Tells the operator what a failure of {@link #after} means. Only a history that may differ needs {@code --force},
     * which deletes what only this site has. Any other failure may pass: in every planned switch there is a moment in
     * which the source has yielded and the next site does not lead yet.
     */
    static String problem(Site next, Throwable failure) {
        String name = OtherSite.name(next);
        if (KvException.causeOf(failure) instanceof HistoryMayDiffer
                || SourceClient.codeOf(failure) == Status.Code.OUT_OF_RANGE) {
            return "the source does not lead any more: have this site follow the one that does, by \"kv site follow "
                    + name + " --force\"";
        }
        return "the source has yielded to " + name + "; this site follows that one as soon as it leads and both can be"
                + " reached from here";
    }

    private static boolean hasHistoryOfItsSource(SiteRecord site) {
        return site.getRole() == Role.FOLLOWS
                && site.getSource().getClusterId() != 0
                && !site.getCopyFirst()
                && site.getCopiedRevision() == 0;
    }

    /** Checks that the next source leads and is reachable from here, not just from the current source. */
    private CompletableFuture<?> requireLeading(Site next) {
        SourceClient client = others.clientOf(next.getEndpointsList());
        return OtherSite.ask(client, ANSWER)
                .whenComplete((answer, failure) -> client.close())
                .thenAccept(other -> {
                    if (!other.leads() || other.clusterId() != next.getClusterId()) {
                        throw OtherSite.refusal(OtherSite.name(next) + " does not lead");
                    }
                });
    }

    /** One of the two sites is in the middle of a copy, or the source was superseded. */
    static final class HistoryMayDiffer extends Exception {
        private static final long serialVersionUID = 1L;

        HistoryMayDiffer() {
            super("a copy is under way, or the source was superseded");
        }
    }
}
