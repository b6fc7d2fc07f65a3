package io.lockstep.console.cluster;

import io.lockstep.api.Member;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Site;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of one site, each with its polled status.
 *
 * @param id the cluster id; if that is unknown, the site's first address
 * @param speaker the best-informed member
 * @param seeded whether the user named one of this site's endpoints
 */
record Roster(String id, Sighting speaker, List<Seat> seats, boolean seeded) {

    /** @param sighting null if the member has no client address, as before its first start */
    record Seat(Member member, @Nullable Sighting sighting) {}

    Stream<Sighting> sightings() {
        return seats.stream().flatMap(seat -> Stream.ofNullable(seat.sighting()));
    }

    List<Endpoint> endpoints() {
        return sightings().map(Sighting::endpoint).toList();
    }

    /**
     * Whether another site's record refers to this site. A restore changes the cluster id, but often not the addresses.
     */
    boolean is(Site site) {
        return id.equals(Long.toHexString(site.clusterId())) || !Collections.disjoint(site.endpoints(), endpoints());
    }
}
