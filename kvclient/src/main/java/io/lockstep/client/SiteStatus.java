package io.lockstep.client;

import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SourceLink;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.Timelines;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The role of a site and its relation to other sites, as one of its members knows them.
 *
 * @param clusterId of this site
 * @param member the id of the member that answered, as an unsigned number
 * @param revision the newest one that this member has
 * @param role whether the site leads
 * @param epoch grows with each change of the site that leads: of two sites that lead, the one with the higher epoch is
 *     right. 0: there has been no change yet
 * @param source the site that this one follows, or that has taken over from it; empty: this one leads
 * @param standbys the sites that follow this one
 * @param sharedRevision the last revision that came from the site that the newest promotion replaced; 0: none is known
 * @param copiedRevision the revision of the source that is being copied, because this site was too far behind to follow.
 *     Until the copy is complete, reads see the state before it. 0: there is no copy in progress
 * @param link what the member knows about the source; empty: the site does not follow one
 * @param problem for a site that is no standby, one line that says why somebody has to act, and how; empty: nothing
 *     is wrong, as far as is known
 * @param others further sites with the same history, such as a lost one that may return
 * @param timeline the id of the newest timeline, as an unsigned number; 0: the site keeps no timelines
 * @param detached whether the site leads because it was detached from its source
 * @param warnings what the operator should know before the next switch or promotion, a line each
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
    /** Creates a status with the components of release 0.2.0. */
    public SiteStatus(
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
            Optional<String> problem) {
        this(
                clusterId,
                member,
                revision,
                role,
                epoch,
                source,
                standbys,
                sharedRevision,
                copiedRevision,
                link,
                problem,
                List.of(),
                0,
                false,
                List.of());
    }

    /** Creates a status without a {@code problem}. */
    public SiteStatus(
            long clusterId,
            long member,
            long revision,
            Role role,
            long epoch,
            Optional<Site> source,
            List<Site> standbys,
            long sharedRevision,
            long copiedRevision,
            Optional<Link> link) {
        this(
                clusterId,
                member,
                revision,
                role,
                epoch,
                source,
                standbys,
                sharedRevision,
                copiedRevision,
                link,
                Optional.empty());
    }

    /** What a site does with writes. */
    public enum Role {
        /** Accepts them. So does every cluster that knows no other site. */
        LEADS,
        /** Refuses them, and copies those of its source. */
        FOLLOWS,
        /** Refuses them: another site was promoted while this one was away. */
        SUPERSEDED
    }

    /**
     * What one member knows about the site that its own site follows.
     *
     * @param copies whether this member copies the changes for its site. One member at a time does
     * @param connected whether the source answers this member
     * @param etcd whether the source is a plain etcd
     * @param newestRevision the newest revision that the source has reported; 0: none since this member started
     * @param heardAgo how long ago that was; empty: never since this member started
     * @param problem one line that says why no changes arrive; empty: nothing is wrong
     * @param fullCopies how often this member had to copy all keys, because the site was too far behind to follow
     * @param receivedBytes how much this member has received from the source since it started
     * @param unregistered why the source does not let this site register, and so won't find out that this one was
     *     promoted; empty: it does, or was not asked by this member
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

        /** Creates a link without {@code unregistered}. */
        public Link(
                boolean copies,
                boolean connected,
                boolean etcd,
                long newestRevision,
                Optional<Duration> heardAgo,
                Optional<String> problem,
                long fullCopies,
                long receivedBytes) {
            this(
                    copies,
                    connected,
                    etcd,
                    newestRevision,
                    heardAgo,
                    problem,
                    fullCopies,
                    receivedBytes,
                    Optional.empty());
        }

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
                    // A role of a later release takes no writes that this one knows of.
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
                Timelines.newestId(record.getTimelinesList()),
                isDetached(record),
                wire.getWarningsList());
    }

    private static boolean isDetached(SiteRecord record) {
        int count = record.getTimelinesCount();
        return !record.hasSource()
                && count > 0
                && record.getTimelines(count - 1).getCause() == Timeline.Cause.DETACH;
    }

    /** Returns how many revisions of the source this member lacks, as far as it knows; 0 at a site that leads. */
    public long behind() {
        return link.map(known -> Math.max(0, known.newestRevision() - revision)).orElse(0L);
    }
}
