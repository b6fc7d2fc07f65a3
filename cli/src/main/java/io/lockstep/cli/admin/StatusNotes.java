package io.lockstep.cli.admin;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.output.Shown;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The lines below a status table: what needs the operator although the members serve. */
public final class StatusNotes {
    private StatusNotes() {}

    /** @param nameAt the name of the member at a place of the list */
    public static List<String> of(List<Optional<StatusResponse>> statuses, IntFunction<String> nameAt) {
        List<StatusResponse> all = statuses.stream()
                .map(status -> status.orElse(StatusResponse.getDefaultInstance()))
                .toList();
        Stream<String> others =
                Stream.of(space(all, nameAt), ArchiveNote.of(statuses, nameAt), UpgradeNote.of(statuses));
        return Stream.concat(clocks(all, nameAt), others.filter(line -> !line.isEmpty()))
                .toList();
    }

    private static Stream<String> clocks(List<StatusResponse> all, IntFunction<String> nameAt) {
        return IntStream.range(0, all.size())
                .filter(at -> !all.get(at).getClockWarning().isEmpty())
                .mapToObj(at -> nameAt.apply(at) + " " + Shown.line(all.get(at).getClockWarning()));
    }

    /** Returns the warning of the largest member that has one. Members hold the same data, so one line is enough. */
    private static String space(List<StatusResponse> all, IntFunction<String> nameAt) {
        return all.stream()
                .filter(status -> !status.getSpaceWarning().isEmpty())
                .max(Comparator.comparingLong(StatusResponse::getDbSize))
                .map(status -> nameAt.apply(all.indexOf(status)) + " " + Shown.line(status.getSpaceWarning()))
                .orElse("");
    }
}
