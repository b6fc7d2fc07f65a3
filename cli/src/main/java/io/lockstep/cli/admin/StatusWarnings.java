package io.lockstep.cli.admin;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.output.ControlCharEscaper;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The warnings below a status table: problems that need an operator even though the members serve. */
public final class StatusWarnings {
    private StatusWarnings() {}

    /** @param nameAt returns the name of the member at an index of the list */
    public static List<String> of(List<Optional<StatusResponse>> statuses, IntFunction<String> nameAt) {
        List<StatusResponse> all = statuses.stream()
                .map(status -> status.orElse(StatusResponse.getDefaultInstance()))
                .toList();
        Stream<String> others = Stream.of(
                space(all, nameAt), ArchiveLagWarning.of(statuses, nameAt), UnfinishedUpgradeWarning.of(statuses));
        return Stream.of(slowMembers(all).stream(), clocks(all, nameAt), others)
                .flatMap(Function.identity())
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /** Returns one line for each slow member. All members report it, with slightly different figures. */
    public static List<String> slowMembers(List<StatusResponse> statuses) {
        Map<String, String> byName = new TreeMap<>();
        statuses.stream()
                .flatMap(status -> status.getSlowMembersList().stream())
                .forEach(line -> byName.putIfAbsent(
                        line.substring(0, line.lastIndexOf(':') + 1), ControlCharEscaper.line(line)));
        return List.copyOf(byName.values());
    }

    private static Stream<String> clocks(List<StatusResponse> all, IntFunction<String> nameAt) {
        return IntStream.range(0, all.size())
                .filter(at -> !all.get(at).getClockWarning().isEmpty())
                .mapToObj(at -> nameAt.apply(at) + " "
                        + ControlCharEscaper.line(all.get(at).getClockWarning()));
    }

    /** Returns the warning of the largest member that has one. Members hold the same data, so one line is enough. */
    private static String space(List<StatusResponse> all, IntFunction<String> nameAt) {
        return all.stream()
                .filter(status -> !status.getSpaceWarning().isEmpty())
                .max(Comparator.comparingLong(StatusResponse::getDbSize))
                .map(status ->
                        nameAt.apply(all.indexOf(status)) + " " + ControlCharEscaper.line(status.getSpaceWarning()))
                .orElse("");
    }
}
