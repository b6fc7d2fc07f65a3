package io.lockstep.console.cluster;

import io.lockstep.api.Member;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of one site, each with its polled status.
 *
 * @param id the cluster id; if that is unknown, the site's first address
 * @param bestInformed the best-informed member
 * @param seeded whether the user named one of this site's endpoints
 */
record SiteMembers(String id, PolledStatus bestInformed, List<MemberEntry> entries, boolean seeded) {

    /** @param polled null if the member has no client address, as before its first start */
    record MemberEntry(Member member, @Nullable PolledStatus polled) {}

    Stream<PolledStatus> polledStatuses() {
        return entries.stream().flatMap(entry -> Stream.ofNullable(entry.polled()));
    }

    /** Returns the site's last known status. */
    Optional<SiteStatus> status() {
        return Optional.ofNullable(bestInformed.setup().site());
    }

    List<Endpoint> endpoints() {
        return polledStatuses().map(PolledStatus::endpoint).toList();
    }

    /**
     * Whether another site's record refers to this site. A restore changes the cluster id, but often not the addresses.
     */
    boolean matches(Site site) {
        return id.equals(Long.toHexString(site.clusterId())) || !Collections.disjoint(site.endpoints(), endpoints());
    }
}
