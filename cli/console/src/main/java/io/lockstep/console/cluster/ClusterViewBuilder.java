package io.lockstep.console.cluster;

import io.lockstep.api.Member;
import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.client.Served;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import io.lockstep.console.cluster.ClusterView.Figures;
import io.lockstep.console.cluster.ClusterView.Link;
import io.lockstep.console.cluster.ClusterView.MemberView;
import io.lockstep.console.cluster.ClusterView.Problem;
import io.lockstep.console.cluster.ClusterView.SiteView;
import io.lockstep.console.cluster.ClusterView.Source;
import io.lockstep.console.cluster.ClusterView.State;
import io.lockstep.console.cluster.SiteMembers.MemberEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link ClusterView} from the members' polled statuses. */
final class ClusterViewBuilder {
    private final List<SiteMembers> membersBySite;
    private final Function<SiteMembers, Label> labels;

    /**
     * What only the command knows about a site.
     *
     * @param local the site, if {@code kv up} has created it
     * @param logIn the options with which {@code kv} logs in there
     */
    record Label(Optional<LocalSite> local, String logIn) {}

    ClusterViewBuilder(List<SiteMembers> membersBySite, Function<SiteMembers, Label> labels) {
        this.membersBySite = membersBySite;
        this.labels = labels;
    }

    ClusterView build() {
        List<SiteView> sites = membersBySite.stream().map(this::site).toList();
        List<Link> links = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        for (int i = 0; i < sites.size(); i++) {
            List<Link> incoming = links(membersBySite.get(i).bestInformed(), sites.get(i));
            links.addAll(incoming);
            problems.addAll(ProblemDetector.of(sites.get(i), membersBySite.get(i), incoming));
        }
        problems.sort(Comparator.comparing(problem -> !problem.critical()));
        return new ClusterView(sites, links, problems);
    }

    private SiteView site(SiteMembers siteMembers) {
        PolledStatus bestInformed = siteMembers.bestInformed();
        SiteStatus status = bestInformed.setup().site();
        Label label = labels.apply(siteMembers);
        return new SiteView(
                siteMembers.id(),
                name(siteMembers),
                status != null ? status.role() : bestInformed.clusterId() == 0 ? null : SiteStatus.Role.LEADS,
                bestInformed.answers() && bestInformed.status().getLeader() != 0,
                bestInformed.status().getHeader().getRevision(),
                bestInformed.setup().shares().stream()
                        .mapToLong(SharedPrefix::conflicts)
                        .sum(),
                " --endpoints " + endpoints(siteMembers) + label.logIn(),
                label.local()
                        .map(local -> local.typed("").substring("kv ".length()))
                        .orElse(null),
                source(siteMembers),
                siteMembers.entries().stream()
                        .map(entry -> member(entry, siteMembers))
                        .toList());
    }

    private static String endpoints(SiteMembers site) {
        return TokenizedLine.escape(
                site.endpoints().stream().map(SiteDiscovery::address).collect(Collectors.joining(",")));
    }

    /** Asks the other sites too, because a standby that is down or was wiped can't name its source. */
    private @Nullable Source source(SiteMembers standby) {
        if (standby.status()
                .filter(status -> status.role() == SiteStatus.Role.LEADS && (status.epoch() > 0 || status.detached()))
                .isPresent()) {
            return null; // It was promoted or detached, and its former source has not noticed yet.
        }
        Optional<Site> followed = standby.status()
                .filter(status -> status.role() == SiteStatus.Role.FOLLOWS)
                .flatMap(SiteStatus::source);
        for (SiteMembers other : membersBySite) {
            Optional<String> listedAs = other.status().filter(status -> status.role() == SiteStatus.Role.LEADS).stream()
                    .flatMap(status -> status.standbys().stream())
                    .filter(standby::matches)
                    .flatMap(listed -> listed.endpoints().stream())
                    .map(endpoint -> TokenizedLine.escape(endpoint.toString()))
                    .findFirst();
            if (listedAs.isPresent() || followed.filter(other::matches).isPresent()) {
                return new Source(other.id(), endpoints(other), listedAs.orElse(null));
            }
        }
        return null;
    }

    private String name(SiteMembers siteMembers) {
        Stream<String> own =
                siteMembers.bestInformed().setup().shares().stream().map(SharedPrefix::site);
        Stream<String> atPeers = membersBySite.stream()
                .flatMap(other -> other.bestInformed().setup().shares().stream())
                .flatMap(share -> share.peers().stream())
                .filter(peer -> siteMembers.matches(peer.site()))
                .map(SharedPrefix.Peer::name);
        return Stream.concat(own, atPeers)
                .findFirst()
                .or(() -> labels.apply(siteMembers).local().map(LocalSite::name))
                .orElse(siteMembers.id());
    }

    private String name(Site site) {
        return membersBySite.stream()
                .filter(siteMembers -> siteMembers.matches(site))
                .findFirst()
                .map(this::name)
                .orElse(site.toString());
    }

    private MemberView member(MemberEntry entry, SiteMembers siteMembers) {
        Member member = entry.member();
        String name = member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
        String id = siteMembers.id() + "/" + (member.getID() == 0 ? name : Long.toHexString(member.getID()));
        PolledStatus seen = entry.polled();
        if (seen == null) {
            return new MemberView(id, name, "", State.SILENT, !member.getIsLearner(), "it has not started yet", null);
        }
        return new MemberView(
                id,
                name,
                SiteDiscovery.address(seen.endpoint()),
                state(seen, siteMembers.bestInformed()),
                !member.getIsLearner(),
                seen.failure(),
                seen.answers() ? figures(seen, siteMembers.bestInformed()) : null);
    }

    private static State state(PolledStatus seen, PolledStatus bestInformed) {
        long leader = seen.status().getLeader();
        return switch (seen.contact()) {
            case PENDING -> State.PENDING;
            case SILENT -> State.SILENT;
            case REFUSES -> State.REFUSES;
            case LEADERLESS -> State.NO_LEADER;
            case ANSWERS -> {
                if (leader == 0 || leader != bestInformed.status().getLeader()) {
                    yield State.NO_LEADER;
                }
                yield seen.leads() ? State.LEADER : seen.status().getIsLearner() ? State.LEARNER : State.FOLLOWER;
            }
        };
    }

    private Figures figures(PolledStatus seen, PolledStatus bestInformed) {
        StatusResponse status = seen.status();
        return new Figures(
                status.getLockstepVersion().isEmpty() ? "etcd " + status.getVersion() : status.getLockstepVersion(),
                status.getRaftTerm(),
                lag(status, bestInformed),
                millis(Served.of(status.getHeader()).staleness()),
                seen.load().callsPerSecond(),
                seen.load().latencyMillis(),
                status.getDbSize(),
                status.getDbSizeQuota(),
                status.getSpaceWarning(),
                status.getClockWarning(),
                seen.load().stalled());
    }

    private @Nullable Double lag(StatusResponse member, PolledStatus bestInformed) {
        SiteStatus site = bestInformed.setup().site();
        if (site == null || site.role() != SiteStatus.Role.FOLLOWS) {
            return (double) Math.max(0, bestInformed.status().getRaftAppliedIndex() - member.getRaftAppliedIndex());
        }
        boolean replicates = trouble(site).isEmpty();
        long reported =
                replicates ? site.link().map(SiteStatus.Link::newestRevision).orElse(0L) : 0;
        long newest = membersBySite.stream()
                .filter(other -> site.source().filter(other::matches).isPresent())
                .map(SiteMembers::bestInformed)
                .filter(PolledStatus::leads)
                .mapToLong(source -> source.status().getHeader().getRevision())
                .reduce(reported, Math::max);
        long lag = newest - member.getHeader().getRevision();
        // Without a working link, equal revisions prove nothing: the two histories may differ.
        return lag > 0 || (replicates && newest > 0) ? Double.valueOf(Math.max(0, lag)) : null;
    }

    /** Returns the links on which this site receives changes. Only its leader pulls them, so it needs one. */
    private List<Link> links(PolledStatus bestInformed, SiteView site) {
        List<Link> links = new ArrayList<>();
        SiteStatus status = bestInformed.setup().site();
        if (status != null
                && status.role() == SiteStatus.Role.FOLLOWS
                && status.source().isPresent()) {
            Double behind = millis(Served.of(bestInformed.status().getHeader()).staleness());
            links.add(new Link(name(status.source().get()), site.name(), null, trouble(status), behind));
        }
        for (SharedPrefix share : bestInformed.setup().shares()) {
            for (SharedPrefix.Peer peer : share.peers()) {
                links.add(new Link(
                        name(peer.site()),
                        site.name(),
                        share.prefix().toStringUtf8(),
                        trouble(peer),
                        millis(peer.behind())));
            }
        }
        if (!site.hasLeader()) {
            links.replaceAll(
                    link -> new Link(link.from(), link.to(), link.prefix(), "the site has no known leader", null));
        }
        return links;
    }

    private static String trouble(SiteStatus standby) {
        boolean connected = standby.link().map(SiteStatus.Link::connected).orElse(false);
        return standby.link().flatMap(SiteStatus.Link::problem).orElse(connected ? "" : "the source does not answer");
    }

    private static String trouble(SharedPrefix.Peer peer) {
        if (peer.works()) {
            return "";
        }
        return peer.cut() ? "the link is cut" : peer.problem().orElse("the peer does not answer");
    }

    private static @Nullable Double millis(Optional<Duration> time) {
        return time.map(known -> (double) known.toMillis()).orElse(null);
    }
}
