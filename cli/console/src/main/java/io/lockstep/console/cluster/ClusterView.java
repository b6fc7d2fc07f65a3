package io.lockstep.console.cluster;

import io.lockstep.client.SiteStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All sites at one moment, as the page shows them. A figure is null if it is unknown. */
public record ClusterView(List<SiteView> sites, List<Link> links, List<Problem> problems) {

    /** What a member is doing, as far as the console can tell. */
    public enum State {
        LEADER,
        FOLLOWER,
        LEARNER,
        /** The member runs, but does not follow the site's leader, or there is no leader. */
        NO_LEADER,
        /** The member runs, but does not accept the console's user. */
        REFUSES,
        SILENT,
        PENDING;

        boolean isLinked() {
            return this == LEADER || this == FOLLOWER || this == LEARNER;
        }
    }

    /**
     * @param role null until a member has answered
     * @param hasLeader whether a member that answers knows a leader
     * @param options the options with which {@code kv} reaches the site, each after a space
     * @param localOptions the same for commands such as {@code kv up}; null unless that command has created the site
     * @param source null unless the site is a standby, or another site lists it as one
     */
    public record SiteView(
            String id,
            String name,
            SiteStatus.@Nullable Role role,
            boolean hasLeader,
            long revision,
            double conflicts,
            String options,
            @Nullable String localOptions,
            @Nullable Source source,
            List<MemberView> members) {}

    /**
     * The site that a standby follows. The addresses are quoted for a shell.
     *
     * @param listedAs an address under which that site lists the standby; null if it does not list it
     */
    public record Source(
            String id, String endpoints, @Nullable String listedAs) {}

    /**
     * @param id unique among all sites
     * @param figures null unless the member answers
     */
    public record MemberView(
            String id,
            String name,
            String address,
            State state,
            boolean votes,
            String failure,
            @Nullable Figures figures) {}

    /**
     * @param lag the log entries by which the member trails the most advanced one; at a standby, the revisions of
     *     the source that it lacks
     * @param quotaBytes 0 if there is no quota
     * @param spaceWarning empty if the member has enough space, or is of a release that does not warn
     * @param clockWarning empty unless the member has noticed a wrong clock
     */
    public record Figures(
            String version,
            long term,
            @Nullable Double lag,
            @Nullable Double stalenessMillis,
            @Nullable Double callsPerSecond,
            @Nullable Double latencyMillis,
            double sizeBytes,
            double quotaBytes,
            String spaceWarning,
            String clockWarning,
            boolean stalled) {}

    /**
     * The link over which one site receives another's changes.
     *
     * @param prefix the shared prefix; null for a standby, which receives all keys
     * @param trouble why no changes arrive; empty if the link works
     * @param behindMillis the receiver has every write that the sender acknowledged at least this long ago
     */
    public record Link(
            String from,
            String to,
            @Nullable String prefix,
            String trouble,
            @Nullable Double behindMillis) {}

    /**
     * @param critical whether clients are affected now
     * @param advice the name of the page that says what to do
     */
    public record Problem(String site, boolean critical, String text, String advice) {}
}
