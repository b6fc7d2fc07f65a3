package io.lockstep.console.cluster;

import io.lockstep.api.Member;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Site;
import io.lockstep.console.cluster.Roster.Seat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Groups endpoints into sites. It starts at the seeds, which are the endpoints that the user gave, and follows the
 * member lists and the links between sites. An endpoint that is new appears as pending, and the monitor then polls it.
 *
 * <p>A seed takes precedence over the address that its member advertises, which may be unreachable from here: the user
 * may have come through a tunnel.
 */
final class Survey {
    /** The sites and the members of a site beyond these numbers are not shown. */
    private static final int MAX_SITES = 32;

    private static final int MAX_MEMBERS = 64;

    private static final Comparator<Sighting> BETTER_INFORMED = Comparator.comparing(Sighting::answers)
            .thenComparing(each -> each.answers() && each.status().getLeader() != 0)
            .thenComparingLong(each -> each.status().getRaftTerm())
            .thenComparing(Sighting::leads)
            .thenComparingLong(each -> each.status().getRaftAppliedIndex());

    private final List<Endpoint> seeds;
    private final Map<Endpoint, Sighting> sightings;
    private final List<Roster> found = new ArrayList<>();

    private Survey(List<Endpoint> seeds, Map<Endpoint, Sighting> sightings) {
        this.seeds = seeds;
        this.sightings = sightings;
    }

    static List<Roster> of(List<Endpoint> seeds, Map<Endpoint, Sighting> sightings) {
        Survey survey = new Survey(seeds, sightings);
        survey.visit(new Site(0, seeds), true);
        for (int next = 0; next < survey.found.size(); next++) {
            survey.found.get(next).speaker().setup().neighbours().forEach(site -> survey.visit(site, false));
        }
        return List.copyOf(survey.found);
    }

    /** Returns the endpoint as {@code --endpoints} takes it. */
    static String address(Endpoint endpoint) {
        return (endpoint.tls() && !endpoint.isUnixSocket() ? "https://" : "") + endpoint;
    }

    private void visit(Site site, boolean seeded) {
        if (site.endpoints().isEmpty()
                || found.size() >= MAX_SITES
                || found.stream().anyMatch(known -> known.is(site))) {
            return;
        }
        List<Sighting> entries = site.endpoints().stream().map(this::at).toList();
        List<Long> clusters = entries.stream()
                .map(Sighting::clusterId)
                .filter(id -> id != 0)
                .distinct()
                .toList();
        if (clusters.isEmpty()) {
            String id = site.clusterId() == 0 ? address(site.endpoints().get(0)) : Long.toHexString(site.clusterId());
            found.add(new Roster(id, entries.get(0), unnamed(entries), seeded));
        }
        for (long cluster : clusters) {
            if (found.stream().noneMatch(known -> known.id().equals(Long.toHexString(cluster)))) {
                found.add(roster(cluster, entries, seeded));
            }
        }
    }

    private Roster roster(long cluster, List<Sighting> entries, boolean seeded) {
        Sighting speaker = sightings.values().stream()
                .filter(each -> each.clusterId() == cluster)
                .max(BETTER_INFORMED)
                .orElseThrow();
        List<Seat> seats = speaker.setup().members().stream()
                .sorted(Comparator.comparing(Member::getName))
                .limit(MAX_MEMBERS)
                .map(member ->
                        new Seat(member, sightingOf(member, cluster, entries).orElse(null)))
                .toList();
        return new Roster(Long.toHexString(cluster), speaker, seats.isEmpty() ? unnamed(entries) : seats, seeded);
    }

    /** Returns one entry for each endpoint, for a site whose member list is unknown. */
    private static List<Seat> unnamed(List<Sighting> entries) {
        return entries.stream()
                .limit(MAX_MEMBERS)
                .map(each -> new Seat(
                        Member.newBuilder()
                                .setID(each.memberId())
                                .setName(each.endpoint().toString())
                                .build(),
                        each))
                .toList();
    }

    private Optional<Sighting> sightingOf(Member member, long cluster, List<Sighting> entries) {
        Predicate<Sighting> isIt = each -> each.clusterId() == cluster && each.memberId() == member.getID();
        return entries.stream()
                .filter(isIt)
                .findFirst()
                .or(
                        () -> advertised(member)
                                .map(this::at)
                                .map(
                                        each -> each.memberId() == 0 || isIt.test(each)
                                                ? each
                                                : Sighting.pending(each.endpoint())
                                                        .failed(
                                                                Sighting.Contact.SILENT,
                                                                "its advertised address leads to another member; give its address with --endpoints")));
    }

    /** Prefers an address that is encrypted if the seeds are. */
    private Optional<Endpoint> advertised(Member member) {
        try {
            return member.getClientURLsList().stream()
                    .map(Endpoint::parse)
                    .min(Comparator.comparing(
                            endpoint -> endpoint.tls() != seeds.get(0).tls()));
        } catch (IllegalArgumentException invalidUrl) {
            return Optional.empty();
        }
    }

    private Sighting at(Endpoint endpoint) {
        return sightings.getOrDefault(endpoint, Sighting.pending(endpoint));
    }
}
