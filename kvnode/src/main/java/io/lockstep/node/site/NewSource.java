package io.lockstep.node.site;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.mvcc.ReadView;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Checks an operator's request to follow another site before the change is proposed. Once it is applied, this site
 * accepts no writes.
 */
public final class NewSource {
    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);
    private static final long FIRST_REVISION = 1;

    private final ThisSite self;
    private final FollowedSite others;

    public NewSource(ThisSite self, FollowedSite others) {
        this.self = self;
        this.others = others;
    }

    /** What this site holds. */
    private record Content(SiteRecord site, long revision, boolean hasKeys) {}

    /** @return the change to propose; fails with {@link io.lockstep.node.error.KvException.Rejected} SITE_REFUSED */
    public CompletableFuture<SetSite> choose(FollowSiteRequest request) {
        SourceClient client;
        try {
            client = others.clientOf(request.getEndpointsList());
        } catch (IllegalArgumentException e) {
            return OtherSite.refused(String.valueOf(e.getMessage()));
        }
        return OtherSite.ask(client, PATIENCE)
                .whenComplete((answer, failure) -> client.close())
                .handle((source, failure) -> {
                    if (failure != null) {
                        throw OtherSite.refusal(OtherSite.name(request.getEndpointsList())
                                + " can't be asked which site it is: " + OtherSite.reason(failure));
                    }
                    return change(request, source, content());
                });
    }

    private Content content() {
        try (ReadView view = self.views().get()) {
            RangeRequest anyKey = RangeRequest.newBuilder()
                    .setKey(ALL_KEYS)
                    .setRangeEnd(ALL_KEYS)
                    .setLimit(1)
                    .setKeysOnly(true)
                    .build();
            return new Content(
                    view.site(),
                    view.revision(),
                    !view.range(anyKey).encodedKvs().isEmpty());
        }
    }

    private SetSite change(FollowSiteRequest request, OtherSite source, Content here) {
        String name = OtherSite.name(request.getEndpointsList());
        if (source.clusterId() == self.clusterId()) {
            throw OtherSite.refusal(name + " is this site itself");
        }
        if (!source.leads()) {
            throw OtherSite.refusal(name + " does not lead: " + source.whoLeadsIt());
        }
        SiteRecord site = here.site();
        boolean known = site.getRole() == Role.FOLLOWS && site.getSource().getClusterId() == source.clusterId();
        // With force, even a site that already follows this source is copied again: replication may be stalled for a
        // reason that only a copy fixes.
        boolean again = known && request.getForce() && source.revision() > here.revision();
        if (known && !again && site.getSource().getEndpointsList().equals(request.getEndpointsList())) {
            return ThisSite.NO_CHANGE;
        }
        boolean copyFirst = (known && !again) ? site.getCopyFirst() : here.revision() > FIRST_REVISION;
        if (copyFirst && !known) {
            requireCopyIsPossible(request, source, here);
        }
        return ThisSite.changeOf(site)
                .setFollow(FollowSource.newBuilder()
                        .setSource(Site.newBuilder()
                                .setClusterId(source.clusterId())
                                .addAllEndpoints(request.getEndpointsList()))
                        .setEpoch(Math.max(site.getEpoch(), source.record().getEpoch()))
                        .setCopyFirst(copyFirst))
                .build();
    }

    private static void requireCopyIsPossible(FollowSiteRequest request, OtherSite source, Content here) {
        if (here.hasKeys() && !request.getForce()) {
            throw OtherSite.refusal("this site has keys of its own; with force it becomes a copy of the other one, and"
                    + " the keys that only this site has are deleted");
        }
        if (source.revision() == here.revision()) {
            throw OtherSite.refusal("both sites are at revision " + here.revision()
                    + ", and a copy needs a newer one: write any key there first");
        }
        if (source.revision() < here.revision()) {
            throw OtherSite.refusal("revisions can't go back: this site is at " + here.revision() + ", the other one"
                    + " only at " + source.revision() + "; start with an empty cluster instead");
        }
    }
}
