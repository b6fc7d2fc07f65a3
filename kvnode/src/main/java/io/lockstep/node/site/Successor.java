package io.lockstep.node.site;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The first half of a planned switch: this site stops accepting writes, and follows its successor. No site accepts
 * writes until the successor leads, so this class first checks that the successor is ready.
 */
public final class Successor {
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** The successor may lag by this many revisions, which it can apply in about a second. */
    private static final long MAX_BEHIND = 10_000;

    private final ThisSite self;
    private final FollowedSite others;

    public Successor(ThisSite self, FollowedSite others) {
        this.self = self;
        this.others = others;
    }

    /** @return the change to propose; if it fails with a {@link KvException}, nothing has changed */
    public CompletableFuture<SetSite> yieldTo(Site successor) {
        SiteRecord site = self.record();
        if (site.getRole() != Role.LEADS) {
            boolean done =
                    site.getRole() == Role.FOLLOWS && site.getSource().getClusterId() == successor.getClusterId();
            return done
                    ? CompletableFuture.completedFuture(ThisSite.NO_CHANGE)
                    : OtherSite.refused("this site does not lead: " + OtherSite.name(site.getSource()) + " does");
        }
        SourceClient client;
        try {
            client = others.clientOf(successor.getEndpointsList());
        } catch (IllegalArgumentException e) {
            return OtherSite.refused(String.valueOf(e.getMessage()));
        }
        return OtherSite.ask(client, PATIENCE)
                .whenComplete((answer, failure) -> client.close())
                .handle((other, failure) -> {
                    if (failure != null) {
                        throw OtherSite.refusal("this site could not follow " + OtherSite.name(successor)
                                + " after the switch: " + OtherSite.reason(failure));
                    }
                    requireReady(successor, other);
                    return change(successor, other, site);
                });
    }

    private void requireReady(Site successor, OtherSite other) {
        if (other.clusterId() == self.clusterId()) {
            throw OtherSite.refusal(OtherSite.name(successor) + " is this site itself");
        }
        if (other.clusterId() != successor.getClusterId() && successor.getClusterId() != 0) {
            throw OtherSite.refusal(OtherSite.name(successor) + " is another site than the one that is to take over");
        }
        if (!other.follows(self.clusterId())) {
            throw OtherSite.refusal(OtherSite.name(successor) + " does not follow this site");
        }
        if (other.record().getCopiedRevision() > 0 || other.record().getCopyFirst()) {
            throw new KvException.Failed(KvError.SITE_NOT_READY, "it is still being made a copy of this one");
        }
        long behind = self.revision() - other.revision();
        if (behind > MAX_BEHIND) {
            throw new KvException.Failed(KvError.SITE_NOT_READY, "it is " + behind + " revisions behind");
        }
    }

    private static SetSite change(Site successor, OtherSite other, SiteRecord site) {
        // The new epoch exceeds those of both sites, so that the successor can tell this switch from older ones.
        long epoch = Math.max(site.getEpoch(), other.record().getEpoch()) + 1;
        return ThisSite.changeOf(site)
                .setFollow(FollowSource.newBuilder()
                        .setSource(successor.toBuilder().setClusterId(other.clusterId()))
                        .setEpoch(epoch))
                .build();
    }
}
