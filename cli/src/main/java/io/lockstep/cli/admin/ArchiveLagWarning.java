package io.lockstep.cli.admin;

import io.lockstep.api.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** The warning below a status table that the archive fails or lags. */
public final class ArchiveLagWarning {
    /** The lag at which the alert fires too. */
    public static final long MAX_LAG_MILLIS = TimeUnit.MINUTES.toMillis(5);

    private ArchiveLagWarning() {}

    /** Returns an empty line if the archive is current, if there is none, or if no leader has answered. */
    public static String of(List<Optional<StatusResponse>> statuses, IntFunction<String> nameAt) {
        OptionalLong lagMillis = statuses.stream()
                .flatMap(Optional::stream)
                .filter(StatusResponse::hasArchiveLagMillis)
                .mapToLong(StatusResponse::getArchiveLagMillis)
                .min();
        for (int at = 0; lagMillis.isPresent() && at < statuses.size(); at++) {
            Optional<StatusResponse> leader = statuses.get(at)
                    .filter(status -> status.getLeader() == status.getHeader().getMemberId());
            if (leader.isPresent()) {
                return of(leader.get(), nameAt.apply(at), lagMillis.getAsLong());
            }
        }
        return "";
    }

    private static String of(StatusResponse leader, String name, long lagMillis) {
        if (!leader.hasArchiveLagMillis()) {
            return "nothing is archived while " + name + " leads: give it the --archive of the other members";
        }
        if (!leader.getArchiveProblem().isEmpty()) {
            return "the archive fails at " + name + ": " + leader.getArchiveProblem();
        }
        return lagMillis <= MAX_LAG_MILLIS
                ? ""
                : "the archive is " + TimeUnit.MILLISECONDS.toMinutes(lagMillis)
                        + " minutes behind: check its store, and the log of " + name;
    }
}
