package io.lockstep.node.site.rules;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.timeline.SiteEndpoints;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Builds the state of another site from its responses, and describes that site in messages. */
public final class RemoteSiteDescriptions {
    private RemoteSiteDescriptions() {}

    public static SiteState etcd(Site site, long revision) {
        return new SiteState(site, revision, SiteRecord.getDefaultInstance(), SiteFitness.getDefaultInstance(), true);
    }

    public static SiteState state(SiteStatusResponse status, List<String> endpoints) {
        return new SiteState(
                site(status.getHeader().getClusterId(), endpoints),
                status.getHeader().getRevision(),
                status.getRecord(),
                status.getFitness(),
                false);
    }

    public static Site site(long clusterId, List<String> endpoints) {
        return Site.newBuilder()
                .setClusterId(clusterId)
                .addAllEndpoints(endpoints)
                .build();
    }

    /** Returns a phrase for messages that says which site the other site follows or was superseded by. */
    public static String whoLeads(SiteState other) {
        return (other.record().getRole() == Role.FOLLOWS ? "it follows " : "it was superseded by ")
                + name(other.record().getSource());
    }

    /** Names a site by its endpoints, for use in messages. */
    public static String name(Site site) {
        return name(SiteEndpoints.current(site));
    }

    public static String name(List<String> endpoints) {
        return String.join(",", endpoints);
    }

    /** Returns the error for a request that the current state of the sites does not allow. */
    public static KvException.Rejected refusal(String why) {
        return new KvException.Rejected(KvError.SITE_REFUSED, why);
    }

    public static <T> CompletableFuture<T> refused(String why) {
        return CompletableFuture.failedFuture(refusal(why));
    }
}
