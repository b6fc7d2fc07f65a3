package io.lockstep.cli.admin;

import io.lockstep.api.StatusResponse;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The line below a status table that reports an unfinished upgrade. */
public final class UnfinishedUpgradeWarning {
    private static final Comparator<StatusResponse> BY_PROGRESS =
            Comparator.comparingLong(StatusResponse::getRaftAppliedIndex);

    private UnfinishedUpgradeWarning() {}

    /**
     * Returns the line, from the status of the member that has applied most of the log. It is empty if no upgrade is in
     * progress.
     */
    public static String of(List<Optional<StatusResponse>> statuses) {
        List<StatusResponse> known = withLevel(statuses);
        return newerThanOthers(known)
                .or(() -> known.stream().max(BY_PROGRESS))
                .map(UnfinishedUpgradeWarning::of)
                .orElse("");
    }

    /** Names the members of an older release, if members of both releases have answered. */
    static Optional<String> olderMembers(List<Optional<StatusResponse>> statuses) {
        return newerThanOthers(withLevel(statuses)).map(StatusResponse::getMembersBehind);
    }

    /**
     * Returns a refusal if a member runs an older release that lacks the feature level of this command line. It may have
     * the new package, but not have been restarted.
     */
    static Optional<String> olderThan(String own, int ownLevel, List<Optional<StatusResponse>> statuses) {
        return withLevel(statuses).stream()
                .filter(status -> status.getKnownFeatureLevel() < ownLevel)
                .map(StatusResponse::getLockstepVersion)
                .filter(theirs -> isOlder(theirs, own))
                .findFirst()
                .map(theirs -> "the upgrade to " + own + " can't be finished, because the members still run " + theirs
                        + ": restart each member with " + own + " first. To finish an upgrade to " + theirs
                        + ", use the kv of that release");
    }

    private static boolean isOlder(String version, String other) {
        return Stream.of(version, other).allMatch(text -> text.matches("\\d{1,9}(\\.\\d{1,9}){2}(-SNAPSHOT)?"))
                && Version.parse(version).compareTo(Version.parse(other)) < 0;
    }

    private static List<StatusResponse> withLevel(List<Optional<StatusResponse>> statuses) {
        return statuses.stream()
                .flatMap(Optional::stream)
                .filter(status -> status.getFeatureLevel() > 0)
                .toList();
    }

    /** A member of an older release does not know that a higher level exists, so only a newer one can report it. */
    private static Optional<StatusResponse> newerThanOthers(List<StatusResponse> statuses) {
        long versions = statuses.stream()
                .map(StatusResponse::getLockstepVersion)
                .distinct()
                .count();
        return statuses.stream()
                .filter(status -> versions > 1 && !status.getMembersBehind().isEmpty())
                .max(BY_PROGRESS);
    }

    private static String of(StatusResponse status) {
        int level = status.getFeatureLevel();
        if (!status.getMembersBehind().isEmpty()) {
            return "feature level " + level + ": these members do not support all features of the newest version yet: "
                    + status.getMembersBehind();
        }
        return status.getKnownFeatureLevel() == level
                ? ""
                : "feature level " + level + ", all members know " + status.getKnownFeatureLevel()
                        + ": members can still go back to the previous version; the new version's remaining features start"
                        + " with \"kv upgrade finish\"";
    }
}
