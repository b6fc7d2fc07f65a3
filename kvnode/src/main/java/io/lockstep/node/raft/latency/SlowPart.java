package io.lockstep.node.raft.latency;

import io.lockstep.proto.peer.LatencyReport;
import io.lockstep.proto.peer.LinkLatency;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A member's disk or link that is much slower than the others'.
 *
 * @param member the member's name
 * @param figure in microseconds; for {@link Kind#LOSS} in percent
 * @param othersFigure the worst figure of the members that are not slow
 */
public record SlowPart(long memberId, String member, Kind kind, long figure, long othersFigure) {
    private static final int RATIO = 3;
    private static final long FLOOR_MICROS = 50_000;
    private static final long FLOOR_LATE_PERCENT = 10;
    private static final long FLOOR_LAG_MICROS = 5_000_000;

    public enum Kind {
        DISK,
        /** The member's best link, since a bad link also shows at its other end. */
        LINK,
        /** A link that is much slower than the way through a third member. Both of its ends are named. */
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
                case ROUTE -> OptionalLong.empty();
            };
        }

        private boolean isMuchWorse(long figure, long best) {
            return switch (this) {
                case DISK, LINK, ROUTE, BANDWIDTH -> isMuchSlower(figure, best);
                case LOSS -> figure >= Math.max(FLOOR_LATE_PERCENT, RATIO * best);
                case LAG -> figure >= Math.max(FLOOR_LAG_MICROS, RATIO * best);
            };
        }
    }

    /** The ratio ignores members that are all slow, and the floor ignores differences that no client would notice. */
    static boolean isMuchSlower(long micros, long thanMicros) {
        return micros >= RATIO * thanMicros && micros - thanMicros >= FLOOR_MICROS;
    }

    static List<SlowPart> among(Map<Long, LatencyReport> members) {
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
        return List.copyOf(found);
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
