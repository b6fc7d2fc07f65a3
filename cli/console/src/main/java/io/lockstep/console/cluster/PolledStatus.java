package io.lockstep.console.cluster;

import io.lockstep.api.Member;
import io.lockstep.api.StatusResponse;
import io.lockstep.client.Endpoint;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of polling one endpoint. After a failure it keeps the last known status and topology, so that the page
 * still shows a dead member.
 *
 * @param status the default instance if the endpoint has never answered
 * @param failure why the last poll got no status; empty if it got one
 */
record PolledStatus(
        Endpoint endpoint,
        Contact contact,
        String failure,
        StatusResponse status,
        Topology setup,
        MemberMetrics.Load load) {

    /** The outcome of the last poll. */
    enum Contact {
        /** The first poll is in flight. */
        PENDING,
        ANSWERS,
        /** The member runs, but does not accept the console's user. */
        REFUSES,
        /** The member runs, but can't log the user in without a majority. */
        LEADERLESS,
        SILENT
    }

    /**
     * What a member knows about the other members and sites.
     *
     * @param site null at a server that has no sites, such as an etcd
     */
    record Topology(List<Member> members, @Nullable SiteStatus site, List<SharedPrefix> shares) {
        static final Topology UNKNOWN = new Topology(List.of(), null, List.of());

        boolean isDetached() {
            return site != null && site.detached();
        }

        /** Returns the source, the standbys and the peers of this site. */
        List<Site> neighbours() {
            List<Site> sites = new ArrayList<>();
            if (site != null) {
                site.source().ifPresent(sites::add);
                sites.addAll(site.standbys());
            }
            shares.forEach(share -> share.peers().forEach(peer -> sites.add(peer.site())));
            return sites;
        }
    }

    static PolledStatus pending(Endpoint endpoint) {
        return new PolledStatus(
                endpoint,
                Contact.PENDING,
                "",
                StatusResponse.getDefaultInstance(),
                Topology.UNKNOWN,
                MemberMetrics.Load.UNKNOWN);
    }

    PolledStatus failed(Contact how, String why) {
        return new PolledStatus(endpoint, how, why, status, setup, MemberMetrics.Load.UNKNOWN);
    }

    boolean answers() {
        return contact == Contact.ANSWERS;
    }

    /** Whether the member believes that it leads. A partitioned leader does so until it steps down. */
    boolean leads() {
        return answers() && status.getLeader() == memberId();
    }

    long clusterId() {
        return status.getHeader().getClusterId();
    }

    long memberId() {
        return status.getHeader().getMemberId();
    }
}
