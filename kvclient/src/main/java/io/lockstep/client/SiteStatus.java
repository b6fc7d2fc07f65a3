package io.lockstep.client;

import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SourceLink;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.TimelineLists;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The role of a site and its relation to other sites, as one of its members knows them.
 *
 * @param clusterId the id of this site's cluster
 * @param member the id (unsigned) of the member that answered
 * @param revision the newest revision of that member
 * @param role whether the site leads
 * @param epoch grows whenever another site takes the lead, starting from 0. If two sites claim to lead, the higher
 *     epoch wins
 * @param source the site that this site follows, or that has superseded it; empty if this site leads
 * @param standbys the sites that follow this site
 * @param sharedRevision the last revision that came from the site that the newest promotion replaced; 0 if unknown
 * @param copiedRevision the source's revision that is being copied in full, because this site was too far behind to
 *     follow; 0 if no copy is in progress. Until the copy is complete, reads see the state before it
 * @param link what the member knows about the source; empty if this site follows none
 * @param problem one line that says why and how the operator must act; empty if no problem is known. A standby reports
 *     stalled replication in its {@code link} instead
 * @param others further sites with the same history, such as a lost site that may return
 * @param timeline the id (unsigned) of the newest timeline; 0 if the site keeps no timelines
 * @param detached whether the site leads because it was detached from its source
 * @param warnings what the operator should know before the next switch or promotion, one line each
 */
public record SiteStatus(
        long clusterId,
        long member,
        long revision,
        Role role,
        long epoch,
        Optional<Site> source,
        List<Site> standbys,
        long sharedRevision,
        long copiedRevision,
        Optional<Link> link,
        Optional<String> problem,
        List<Site> others,
        long timeline,
        boolean detached,
        List<String> warnings) {
    /** Whether a site accepts writes. */
    public enum Role {
        /** The site accepts writes. A cluster that knows no other site has this role too. */
        LEADS,
        /** The site is a standby: it refuses writes, and replicates the writes of its source. */
        FOLLOWS,
        /** The site refuses writes, because another site was promoted while it was unreachable. */
        SUPERSEDED
    }

    /**
     * What one member knows about the source, which is the site that its own site follows.
     *
     * @param copies whether this member replicates the source's changes for its site. Only one member at a time does
     * @param connected whether the source answers this member
     * @param etcd whether the source is a plain etcd
     * @param newestRevision the newest revision that the source has reported since this member started, or 0
     * @param heardAgo the time since that report; empty if there was none
     * @param problem one line that says why no changes arrive; empty if nothing is wrong
     * @param fullCopies how often this member had to copy all keys, because the site was too far behind to follow
     * @param receivedBytes how much this member has received from the source since it started
     * @param unregistered why the source refuses to register this site, and so won't learn of its promotion; empty if
     *     the site is registered, or this member has not tried
     */
    public record Link(
            boolean copies,
            boolean connected,
            boolean etcd,
            long newestRevision,
            Optional<Duration> heardAgo,
            Optional<String> problem,
            long fullCopies,
            long receivedBytes,
            Optional<String> unregistered) {

        static Link of(SourceLink wire) {
            boolean heard = wire.getNewestRevision() > 0;
            return new Link(
                    wire.getFollows(),
                    wire.getConnected(),
                    wire.getEtcd(),
                    wire.getNewestRevision(),
                    heard ? Optional.of(Duration.ofMillis(wire.getHeardMillisAgo())) : Optional.empty(),
                    text(wire.getProblem()),
                    wire.getCopies(),
                    wire.getReceivedBytes(),
                    text(wire.getUnregistered()));
        }
    }

    private static Optional<String> text(String wire) {
        return Optional.of(wire).filter(text -> !text.isEmpty());
    }

    public SiteStatus {
        standbys = List.copyOf(standbys);
        others = List.copyOf(others);
        warnings = List.copyOf(warnings);
    }

    static SiteStatus of(SiteStatusResponse wire) {
        SiteRecord record = wire.getRecord();
        return new SiteStatus(
                wire.getHeader().getClusterId(),
                wire.getHeader().getMemberId(),
                wire.getHeader().getRevision(),
                switch (record.getRole()) {
                    case LEADS -> Role.LEADS;
                    case FOLLOWS -> Role.FOLLOWS;
                    // A role from a later release is assumed to refuse writes.
                    case SUPERSEDED, UNRECOGNIZED -> Role.SUPERSEDED;
                },
                record.getEpoch(),
                record.hasSource() ? Optional.of(Site.of(record.getSource())) : Optional.empty(),
                record.getStandbysList().stream().map(Site::of).toList(),
                record.getSharedRevision(),
                record.getCopiedRevision(),
                wire.hasLink() ? Optional.of(Link.of(wire.getLink())) : Optional.empty(),
                text(wire.getProblem()),
                Stream.concat(record.getOthersList().stream(), Stream.of(record.getFormerSource()))
                        .filter(site -> site.getEndpointsCount() > 0)
                        .map(Site::of)
                        .toList(),
                TimelineLists.newestId(record.getTimelinesList()),
                isDetached(record),
                wire.getWarningsList());
    }

    private static boolean isDetached(SiteRecord record) {
        int count = record.getTimelinesCount();
        return !record.hasSource()
                && count > 0
                && record.getTimelines(count - 1).getCause() == Timeline.Cause.DETACH;
    }

    /** Returns how many of the source's revisions this member is known to lack; 0 at a site that leads. */
    public long behind() {
        return link.map(known -> Math.max(0, known.newestRevision() - revision)).orElse(0L);
    }
}
