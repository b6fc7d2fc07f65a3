package io.lockstep.console.cluster;

import io.lockstep.api.Member;
import io.lockstep.api.StatusResponse;
import io.lockstep.cli.input.Words;
import io.lockstep.client.Served;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import io.lockstep.console.cluster.Picture.Figures;
import io.lockstep.console.cluster.Picture.Link;
import io.lockstep.console.cluster.Picture.MemberView;
import io.lockstep.console.cluster.Picture.Problem;
import io.lockstep.console.cluster.Picture.SiteView;
import io.lockstep.console.cluster.Picture.State;
import io.lockstep.console.cluster.Roster.Seat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Picture} from the members' polled statuses. */
final class Painter {
    private final List<Roster> rosters;
    private final Function<Roster, Label> labels;

    /**
     * What only the command knows about a site.
     *
     * @param name the site's name in {@code kv up}, if it runs on this machine
     * @param logIn the options with which {@code kv} logs in there
     */
    record Label(Optional<String> name, String logIn) {}

    Painter(List<Roster> rosters, Function<Roster, Label> labels) {
        this.rosters = rosters;
        this.labels = labels;
    }

    Picture paint() {
        List<SiteView> sites = rosters.stream().map(this::site).toList();
        List<Link> links = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        for (int i = 0; i < sites.size(); i++) {
            List<Link> incoming = links(rosters.get(i).speaker(), sites.get(i));
            links.addAll(incoming);
            problems.addAll(Problems.of(sites.get(i), rosters.get(i), incoming));
        }
        problems.sort(Comparator.comparing(problem -> !problem.critical()));
        return new Picture(sites, links, problems);
    }

    private SiteView site(Roster roster) {
        Sighting speaker = roster.speaker();
        SiteStatus status = speaker.setup().site();
        String endpoints = roster.endpoints().stream().map(Survey::address).collect(Collectors.joining(","));
        return new SiteView(
                roster.id(),
                name(roster),
                status != null ? status.role() : speaker.clusterId() == 0 ? null : SiteStatus.Role.LEADS,
                speaker.answers() && speaker.status().getLeader() != 0,
                speaker.status().getHeader().getRevision(),
                speaker.setup().shares().stream()
                        .mapToLong(SharedPrefix::conflicts)
                        .sum(),
                " --endpoints " + Words.escape(endpoints) + labels.apply(roster).logIn(),
                roster.seats().stream().map(seat -> member(seat, roster)).toList());
    }

    private String name(Roster roster) {
        Stream<String> own = roster.speaker().setup().shares().stream().map(SharedPrefix::site);
        Stream<String> atPeers = rosters.stream()
                .flatMap(other -> other.speaker().setup().shares().stream())
                .flatMap(share -> share.peers().stream())
                .filter(peer -> roster.is(peer.site()))
                .map(SharedPrefix.Peer::name);
        return Stream.concat(own, atPeers)
                .findFirst()
                .or(() -> labels.apply(roster).name())
                .orElse(roster.id());
    }

    private String name(Site site) {
        return rosters.stream()
                .filter(roster -> roster.is(site))
                .findFirst()
                .map(this::name)
                .orElse(site.toString());
    }

    private static MemberView member(Seat seat, Roster roster) {
        Member member = seat.member();
        String name = member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
        String id = roster.id() + "/" + (member.getID() == 0 ? name : Long.toHexString(member.getID()));
        Sighting seen = seat.sighting();
        if (seen == null) {
            return new MemberView(id, name, "", State.SILENT, !member.getIsLearner(), "it has not started yet", null);
        }
        return new MemberView(
                id,
                name,
                Survey.address(seen.endpoint()),
                state(seen, roster.speaker()),
                !member.getIsLearner(),
                seen.failure(),
                seen.answers() ? figures(seen, roster.speaker()) : null);
    }

    private static State state(Sighting seen, Sighting speaker) {
        long leader = seen.status().getLeader();
        return switch (seen.contact()) {
            case PENDING -> State.PENDING;
            case SILENT -> State.SILENT;
            case REFUSES -> State.REFUSES;
            case LEADERLESS -> State.NO_LEADER;
            case ANSWERS -> {
                if (leader == 0 || leader != speaker.status().getLeader()) {
                    yield State.NO_LEADER;
                }
                yield seen.leads() ? State.LEADER : seen.status().getIsLearner() ? State.LEARNER : State.FOLLOWER;
            }
        };
    }

    private static Figures figures(Sighting seen, Sighting speaker) {
        StatusResponse status = seen.status();
        return new Figures(
                status.getLockstepVersion().isEmpty() ? "etcd " + status.getVersion() : status.getLockstepVersion(),
                status.getRaftTerm(),
                Math.max(0, speaker.status().getRaftAppliedIndex() - status.getRaftAppliedIndex()),
                millis(Served.of(status.getHeader()).staleness()),
                seen.load().callsPerSecond(),
                seen.load().latencyMillis(),
                status.getDbSize(),
                status.getDbSizeQuota(),
                status.getSpaceWarning(),
                status.getClockWarning(),
                seen.load().stalled());
    }

    /** Returns the links on which this site receives changes. Only its leader pulls them, so it needs one. */
    private List<Link> links(Sighting speaker, SiteView site) {
        List<Link> links = new ArrayList<>();
        SiteStatus status = speaker.setup().site();
        if (status != null
                && status.role() == SiteStatus.Role.FOLLOWS
                && status.source().isPresent()) {
            Double behind = millis(Served.of(speaker.status().getHeader()).staleness());
            links.add(new Link(name(status.source().get()), site.name(), null, trouble(status), behind));
        }
        for (SharedPrefix share : speaker.setup().shares()) {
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
