package io.lockstep.jepsen.check.shared;

import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.SiteRestore;
import java.util.List;
import java.util.Map;

/**
 * The state in which two sites that share prefixes have ended, and the faults that the checkers must allow for. It is
 * saved as JSON, so the names of the components must not change.
 *
 * @param members what each member holds, in the order of the nodes' numbers
 * @param before the counters of each site, some seconds before the members were read
 * @param after the counters of each site after the members were read
 * @param clocksMoved whether the sites' clocks may have differed from the real time
 */
public record FinalSiteState(
        List<Member> members,
        List<Counters> before,
        List<Counters> after,
        List<SiteRestore> restores,
        boolean clocksMoved) {
    /**
     * @param keys the visible value of each shared key
     * @param rivals the versions of all conflicts, by key, with each key's visible version first
     */
    public record Member(String site, Map<String, String> keys, List<ConflictingVersion> rivals) {}

    /**
     * @param rowChanges the sum of the prefixes' sequence numbers
     * @param droppedVersions how many versions the site has dropped because their keys had too many
     * @param hasForgotten whether the site has garbage collected a tombstone
     */
    public record Counters(long revision, long logIndex, long rowChanges, long droppedVersions, boolean hasForgotten) {}

    String siteOf(Operation operation) {
        return members.get(operation.node() - 1).site();
    }

    /** Returns the restores of an operation's site during which the operation may have taken effect. */
    List<SiteRestore> restoresDuring(Operation operation) {
        return restores.stream()
                .filter(restore -> restore.site().equals(siteOf(operation)))
                .filter(restore -> operation.invokedNanos() <= restore.toNanos()
                        && operation.latestEffectNanos() >= restore.fromNanos())
                .toList();
    }

    /** Returns an upper bound for the number of versions that were dropped because their keys had too many. */
    long droppedVersions() {
        return after.stream().mapToLong(Counters::droppedVersions).sum()
                + restores.stream().mapToLong(SiteRestore::droppedVersions).sum();
    }
}
