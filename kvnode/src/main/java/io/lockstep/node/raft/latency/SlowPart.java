package io.lockstep.node.raft.latency;

import io.lockstep.node.raft.timing.CpuPressure;
import io.lockstep.node.raft.timing.LostTime;
import io.lockstep.proto.peer.LatencyReport;
import io.lockstep.proto.peer.LinkLatency;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One reason why a member is slow: its disk or one of its links is much slower than those of the other members, or it
 * is short of CPU time.
 *
 * @param member the member's name
 * @param figure the measured value. It is a percentage for {@link Kind#LOSS} and {@link Kind#CPU}, and in microseconds
 *     otherwise
 * @param othersFigure the worst value among the members that are not slow
 */
public record SlowPart(long memberId, String member, Kind kind, long figure, long othersFigure) {
    private static final int RATIO = 3;
    private static final long FLOOR_MICROS = 50_000;
    private static final long FLOOR_LATE_PERCENT = 10;
    private static final long FLOOR_LAG_MICROS = 5_000_000;

    public enum Kind {
        /** A shortage of CPU time. It is reported even if all members have it, because the remedy is the same. */
        CPU,
        DISK,
        /**
         * Even the member's best link is slow. Only the best link is rated, because a single bad link would also make
         * the member at its other end look slow.
         */
        LINK,
        /** A link that is much slower than the detour through a third member. The members at both ends are reported. */
        ROUTE,
        LOSS,
        BANDWIDTH,
        LAG;

        private OptionalLong figure(LatencyReport member) {
            Stream<LinkLatency> links = member.getLinksMap().values().stream();
            return switch (this) {
                case DISK -> member.hasSyncMicros() ? OptionalLong.of(member.getSyncMicros()) : OptionalLong.empty();
                case LINK -> links.mapToLong(LinkLatency::getRoundTripMicros).min();
                case LOSS -> links.mapToLong(LinkLatency::getLatePercent).min();
                case BANDWIDTH ->
                    links.flatMapToLong(link -> BandwidthProbes.quickest(link).stream())
                            .min();
                case LAG -> OptionalLong.of(member.getLagMicros());
                case CPU -> OptionalLong.of(member.getCpuWaitPercent());
                case ROUTE -> OptionalLong.empty();
            };
        }

        private boolean isMuchWorse(long figure, long best) {
            return switch (this) {
                case CPU -> figure >= CpuPressure.SHORT_PERCENT;
                case DISK, LINK, ROUTE, BANDWIDTH -> isMuchSlower(figure, best);
                case LOSS -> figure >= Math.max(FLOOR_LATE_PERCENT, RATIO * best);
                case LAG -> figure >= Math.max(FLOOR_LAG_MICROS, RATIO * best);
            };
        }
    }

    /**
     * Whether the first time is at least three times the second, and at least 50 ms longer. For example, 90 ms is much
     * slower than 30 ms, but 30 ms is not much slower than 2 ms. The ratio keeps a member from being reported when all
     * members are slow, and the minimum difference ignores delays that no client would notice.
     */
    static boolean isMuchSlower(long micros, long thanMicros) {
        return micros >= RATIO * thanMicros && micros - thanMicros >= FLOOR_MICROS;
    }

    /**
     * Finds the slow parts of the given members. A shortage of CPU time is reported only if it persists, or if it makes
     * another part of the member look slow.
     */
    static List<SlowPart> among(Map<Long, LatencyReport> members, LongPredicate lacksCpuForLong) {
        List<SlowPart> found = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            long[] all = members.values().stream()
                    .flatMapToLong(member -> kind.figure(member).stream())
                    .sorted()
                    .toArray();
            long others = LongStream.of(all)
                    .filter(figure -> !kind.isMuchWorse(figure, all[0]))
                    .max()
                    .orElse(0);
            members.forEach((id, member) -> {
                long figure = kind.figure(member).orElse(0);
                if (figure > others) {
                    found.add(new SlowPart(id, member.getName(), kind, figure, others));
                }
            });
        }
        members.keySet().forEach(id -> new SlowRoutes(members).from(id).ifPresent(found::add));
        List<Long> looksSlow = found.stream()
                .filter(part -> part.kind != Kind.CPU)
                .map(SlowPart::memberId)
                .toList();
        found.removeIf(part -> part.kind == Kind.CPU
                ? !lacksCpuForLong.test(part.memberId) && !looksSlow.contains(part.memberId)
                : part.isExplainedByCpu(members));
        return List.copyOf(found);
    }

    /**
     * Whether a shortage of CPU time can explain this measurement. A throttled process is suspended until its next
     * scheduling period, which delays every sync and round trip that involves it.
     */
    private boolean isExplainedByCpu(Map<Long, LatencyReport> members) {
        long ownMicros = pauseMicros(LatencySamples.reportOf(memberId, members));
        long anyMicros =
                members.values().stream().mapToLong(SlowPart::pauseMicros).max().orElse(0);
        return switch (kind) {
            case CPU, LAG -> false;
            case DISK, LINK, BANDWIDTH -> ownMicros > 0 && figure - ownMicros - othersFigure < FLOOR_MICROS;
            case ROUTE -> figure - anyMicros - othersFigure < FLOOR_MICROS;
            case LOSS -> ownMicros > 0;
        };
    }

    /** How long this member's work may stand still for lack of CPU time. */
    static long pauseMicros(LatencyReport member) {
        int percent = member.getCpuWaitPercent();
        // The share is an average, and half of the periods may be much worse.
        return percent < CpuPressure.SHORT_PERCENT
                ? 0
                : LostTime.PERIOD_NANOS / 1_000 * Math.min(100, 2L * percent) / 100;
    }

    /** Returns a line for each slow member, such as "node2: fsync takes 300 ms; the others take 2 ms". */
    public static List<String> lines(List<SlowPart> parts) {
        Map<Long, String> lines = new LinkedHashMap<>();
        for (SlowPart part : parts) {
            lines.merge(
                    part.memberId, part.member + ": " + part.text(), (line, any) -> line + ". Also, " + part.text());
        }
        return List.copyOf(lines.values());
    }

    private String text() {
        String times = millis(figure) + "; the others take " + millis(othersFigure);
        return switch (kind) {
            case CPU ->
                "it is short of CPU, and waits for it " + figure
                        + " % of the time; raise its CPU limit, or lower the load on its machine";
            case DISK -> "fsync takes " + times;
            case LINK -> "a round trip to its nearest voter takes " + times;
            case ROUTE ->
                "a round trip to one voter takes " + millis(figure) + "; through a third it would take "
                        + millis(othersFigure);
            case BANDWIDTH -> "sending " + (BandwidthProbes.BYTES >> 10) + " KiB to any voter takes " + times;
            case LAG -> "its log is " + figure / 1_000_000 + " s behind the others'";
            case LOSS ->
                figure + " % of its round trips are late, because of lost packets or pauses; the others have "
                        + othersFigure + " %";
        };
    }

    static String millis(long micros) {
        return micros < 1_000 ? "less than 1 ms" : Math.round(micros / 1e3) + " ms";
    }
}
