package io.lockstep.cli.admin;

import io.lockstep.api.StatusResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The line below a status table that reports an unfinished upgrade. */
public final class UpgradeNote {
    private UpgradeNote() {}

    /**
     * Returns the line, from the status of the member that has applied most of the log. It is empty if no upgrade is in
     * progress.
     */
    public static String of(List<Optional<StatusResponse>> statuses) {
        return statuses.stream()
                .flatMap(Optional::stream)
                .filter(status -> status.getFeatureLevel() > 0)
                .max(Comparator.comparingLong(StatusResponse::getRaftAppliedIndex))
                .map(UpgradeNote::of)
                .orElse("");
    }

    private static String of(StatusResponse status) {
        int level = status.getFeatureLevel();
        if (!status.getMembersBehind().isEmpty()) {
            return "feature level " + level + ": these members do not know all of the newest version yet: "
                    + status.getMembersBehind();
        }
        return status.getKnownFeatureLevel() == level
                ? ""
                : "feature level " + level + ", all members know " + status.getKnownFeatureLevel()
                        + ": members can still go back to the previous version; exactly-once writes start with \"kv upgrade finish\"";
    }
}
