package io.lockstep.cli.admin;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.output.Shown;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** The line below a status table that warns of a quota or a disk that fills up. */
public final class SpaceNote {
    private SpaceNote() {}

    /** Returns the warning of the largest member that has one. Members hold the same data, so one line is enough. */
    public static Optional<String> of(List<Optional<StatusResponse>> statuses, IntFunction<String> nameAt) {
        List<StatusResponse> all = statuses.stream()
                .map(status -> status.orElse(StatusResponse.getDefaultInstance()))
                .toList();
        return all.stream()
                .filter(status -> !status.getSpaceWarning().isEmpty())
                .max(Comparator.comparingLong(StatusResponse::getDbSize))
                .map(status -> nameAt.apply(all.indexOf(status)) + " " + Shown.line(status.getSpaceWarning()));
    }
}
