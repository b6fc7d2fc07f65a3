package io.lockstep.console.cluster;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.admin.StatusWarnings;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SiteStatus;
import io.lockstep.console.cluster.ClusterView.Figures;
import io.lockstep.console.cluster.ClusterView.Link;
import io.lockstep.console.cluster.ClusterView.MemberView;
import io.lockstep.console.cluster.ClusterView.Problem;
import io.lockstep.console.cluster.ClusterView.SiteView;
import io.lockstep.console.cluster.ClusterView.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what is wrong at one site. The thresholds are those of docs/alert-rules.yaml. */
final class ProblemDetector {
    private static final double MAX_SHARE_OF_QUOTA = 0.8;
    private static final double MAX_STALENESS_MILLIS = 10_000;
    private static final double MAX_LINK_MILLIS = 60_000;
    private static final long MAX_ARCHIVE_MILLIS = 300_000;

    private final SiteView site;
    private final List<Problem> found = new ArrayList<>();

    private ProblemDetector(SiteView site) {
        this.site = site;
    }

    static List<Problem> of(SiteView site, SiteMembers siteMembers, List<Link> incoming) {
        PolledStatus bestInformed = siteMembers.bestInformed();
        ProblemDetector problems = new ProblemDetector(site);
        if (site.members().stream().allMatch(member -> member.state() == State.SILENT)) {
            problems.critical(
                    site.source() == null ? "site" : "standby",
                    "No member answers: " + site.members().get(0).failure());
            return problems.found;
        }
        if (site.source() != null
                && siteMembers
                        .status()
                        .filter(own -> own.role() == SiteStatus.Role.LEADS)
                        .isPresent()) {
            problems.critical("standby", "This standby has lost its data, so it follows no site and accepts writes");
        }
        problems.leader();
        site.members().forEach(problems::member);
        List<StatusResponse> statuses = siteMembers
                .polledStatuses()
                .filter(PolledStatus::answers)
                .map(PolledStatus::status)
                .toList();
        StatusWarnings.slowMembers(statuses).forEach(line -> problems.warning("latency", line));
        if (bestInformed.answers()) {
            problems.reported(bestInformed);
        }
        if (site.hasLeader()) {
            incoming.forEach(problems::link);
            problems.archive(statuses);
        }
        return problems.found;
    }

    private void leader() {
        if (!site.hasLeader() && site.members().stream().anyMatch(member -> member.state() == State.NO_LEADER)) {
            List<MemberView> voters =
                    site.members().stream().filter(MemberView::votes).toList();
            long running = voters.stream()
                    .filter(voter -> voter.state() == State.NO_LEADER)
                    .count();
            critical(
                    "majority",
                    "There is no leader, so writes and linearizable reads fail. Voters that answer: " + running + " of "
                            + voters.size());
        }
    }

    private void member(MemberView member) {
        if (member.state() == State.SILENT) {
            warning("member", member.name() + " does not answer: " + member.failure());
        } else if (member.state() == State.REFUSES) {
            warning("login", member.name() + " refuses the console: " + member.failure());
        } else if (member.state() == State.NO_LEADER && site.hasLeader()) {
            warning("partition", member.name() + " has no contact with the leader, and serves only stale reads");
        }
        if (member.figures() != null) {
            figures(member, member.figures());
        }
    }

    private void figures(MemberView member, Figures figures) {
        if (figures.stalled()) {
            warning("slow", member.name() + " is stalled: its disk or its apply thread hangs");
        }
        Double staleness = figures.stalenessMillis();
        if (member.state().isLinked() && staleness != null && staleness > MAX_STALENESS_MILLIS) {
            warning(
                    site.role() == SiteStatus.Role.LEADS ? "slow" : "link",
                    member.name() + " may be more than 10 s behind");
        }
        if (!figures.clockWarning().isEmpty()) {
            warning("clock", member.name() + " " + figures.clockWarning());
        }
        if (!figures.spaceWarning().isEmpty()) {
            warning("space", member.name() + " " + figures.spaceWarning());
        } else if (figures.quotaBytes() > 0 && figures.sizeBytes() > MAX_SHARE_OF_QUOTA * figures.quotaBytes()) {
            warning(
                    "space",
                    member.name() + " has used " + Math.round(100 * figures.sizeBytes() / figures.quotaBytes())
                            + " % of its quota");
        }
    }

    private void reported(PolledStatus bestInformed) {
        String errors = String.join(" ", bestInformed.status().getErrorsList());
        if (errors.contains("alarm:NOSPACE")) {
            critical("space", "The alarm NOSPACE blocks writes");
        }
        if (errors.contains("alarm:CORRUPT")) {
            critical("corrupt", "The alarm CORRUPT blocks writes: the members' data differs");
        }
        Optional.ofNullable(bestInformed.setup().site())
                .flatMap(SiteStatus::problem)
                .ifPresent(text -> critical("link", text));
        for (SharedPrefix share : bestInformed.setup().shares()) {
            if (share.rule() == SharedPrefix.Rule.KEEP && share.conflicts() > 0) {
                warning(
                        "conflicts",
                        "Open conflicts below " + share.prefix().toStringUtf8() + ": " + share.conflicts());
            }
        }
    }

    /** Uses the smallest archive lag. Only the leader's stays small, so all are large if the leader has no archive. */
    private void archive(List<StatusResponse> members) {
        Optional<String> problem = members.stream()
                .map(StatusResponse::getArchiveProblem)
                .filter(text -> !text.isEmpty())
                .findAny();
        long lagMillis = members.stream()
                .filter(StatusResponse::hasArchiveLagMillis)
                .mapToLong(StatusResponse::getArchiveLagMillis)
                .min()
                .orElse(0);
        if (problem.isPresent()) {
            warning("archive", "The archive can't be written: " + problem.get());
        } else if (lagMillis > MAX_ARCHIVE_MILLIS) {
            warning("archive", "The archive is more than 5 minutes behind");
        }
    }

    private void link(Link link) {
        String changes =
                "Changes" + (link.prefix() == null ? "" : " of " + link.prefix()) + " from site " + link.from();
        if (!link.trouble().isEmpty()) {
            warning("link", changes + " do not arrive: " + link.trouble());
        } else if (link.behindMillis() != null && link.behindMillis() > MAX_LINK_MILLIS) {
            warning("link", changes + " may be more than a minute late");
        }
    }

    private void critical(String advice, String text) {
        found.add(new Problem(site.id(), true, text, advice));
    }

    private void warning(String advice, String text) {
        found.add(new Problem(site.id(), false, text, advice));
    }
}
