package io.lockstep.console.cluster;

import io.lockstep.api.Member;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Site;
import io.lockstep.console.cluster.SiteMembers.MemberEntry;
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
final class SiteDiscovery {
    /** The limits on the number of sites, and of members in a site. Any further ones are not shown. */
    private static final int MAX_SITES = 32;

    private static final int MAX_MEMBERS = 64;

    private static final Comparator<PolledStatus> BETTER_INFORMED = Comparator.comparing(PolledStatus::answers)
            .thenComparing(each -> each.answers() && each.status().getLeader() != 0)
            .thenComparingLong(each -> each.status().getRaftTerm())
            .thenComparing(PolledStatus::leads)
            .thenComparingLong(each -> each.status().getRaftAppliedIndex());

    private final List<Endpoint> seeds;
    private final Map<Endpoint, PolledStatus> statuses;
    private final List<SiteMembers> found = new ArrayList<>();

    private SiteDiscovery(List<Endpoint> seeds, Map<Endpoint, PolledStatus> statuses) {
        this.seeds = seeds;
        this.statuses = statuses;
    }

    static List<SiteMembers> of(List<Endpoint> seeds, Map<Endpoint, PolledStatus> statuses) {
        SiteDiscovery discovery = new SiteDiscovery(seeds, statuses);
        discovery.visit(new Site(0, seeds), true);
        // The page opens the first site, so that must not be a drill if the user has also named the leading site.
        discovery.found.sort(
                Comparator.comparing(site -> site.bestInformed().setup().isDetached()));
        for (int next = 0; next < discovery.found.size(); next++) {
            discovery.found.get(next).bestInformed().setup().neighbours().forEach(site -> discovery.visit(site, false));
        }
        return List.copyOf(discovery.found);
    }

    /** Returns the endpoint as {@code --endpoints} takes it. */
    static String address(Endpoint endpoint) {
        return (endpoint.tls() && !endpoint.isUnixSocket() ? "https://" : "") + endpoint;
    }

    private void visit(Site site, boolean seeded) {
        if (site.endpoints().isEmpty()
                || found.size() >= MAX_SITES
                || found.stream().anyMatch(known -> known.matches(site))) {
            return;
        }
        List<PolledStatus> entries = site.endpoints().stream().map(this::at).toList();
        List<Long> clusters = entries.stream()
                .map(PolledStatus::clusterId)
                .filter(id -> id != 0)
                .distinct()
                .toList();
        if (clusters.isEmpty()) {
            String id = site.clusterId() == 0 ? address(site.endpoints().get(0)) : Long.toHexString(site.clusterId());
            found.add(new SiteMembers(id, entries.get(0), unnamed(entries), seeded));
        }
        for (long cluster : clusters) {
            if (found.stream().noneMatch(known -> known.id().equals(Long.toHexString(cluster)))) {
                found.add(siteMembers(cluster, entries, seeded));
            }
        }
    }

    private SiteMembers siteMembers(long cluster, List<PolledStatus> entries, boolean seeded) {
        PolledStatus bestInformed = statuses.values().stream()
                .filter(each -> each.clusterId() == cluster)
                .max(BETTER_INFORMED)
                .orElseThrow();
        List<MemberEntry> listedMembers = bestInformed.setup().members().stream()
                .sorted(Comparator.comparing(Member::getName))
                .limit(MAX_MEMBERS)
                .map(member -> new MemberEntry(
                        member, polledStatusOf(member, cluster, entries).orElse(null)))
                .toList();
        return new SiteMembers(
                Long.toHexString(cluster),
                bestInformed,
                listedMembers.isEmpty() ? unnamed(entries) : listedMembers,
                seeded);
    }

    /** Returns one entry for each endpoint, for a site whose member list is unknown. */
    private static List<MemberEntry> unnamed(List<PolledStatus> entries) {
        return entries.stream()
                .limit(MAX_MEMBERS)
                .map(each -> new MemberEntry(
                        Member.newBuilder()
                                .setID(each.memberId())
                                .setName(each.endpoint().toString())
                                .build(),
                        each))
                .toList();
    }

    private Optional<PolledStatus> polledStatusOf(Member member, long cluster, List<PolledStatus> entries) {
        Predicate<PolledStatus> isIt = each -> each.clusterId() == cluster && each.memberId() == member.getID();
        return entries.stream()
                .filter(isIt)
                .findFirst()
                .or(
                        () -> advertised(member)
                                .map(this::at)
                                .map(
                                        each -> each.memberId() == 0 || isIt.test(each)
                                                ? each
                                                : PolledStatus.pending(each.endpoint())
                                                        .failed(
                                                                PolledStatus.Contact.SILENT,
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

    private PolledStatus at(Endpoint endpoint) {
        return statuses.getOrDefault(endpoint, PolledStatus.pending(endpoint));
    }
}
