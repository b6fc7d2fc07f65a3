package io.lockstep.node.raft.latency;

import io.lockstep.proto.peer.LinkLatency;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Decides when to measure the bandwidth of the links to other voters, and stores the results. {@link LatencyMonitor}
 * sends each voter one request per second, which is called a round. A <i>probe</i> is a round whose requests are
 * padded, so that their duration depends on the bandwidth.
 *
 * <p>Probes are needed because a link with low bandwidth can still have a short round trip. Nor can links be compared
 * by their replication traffic, because the links between followers carry no entries. While the log is busy, every
 * tenth round is therefore a probe. This adds at most a tenth of the log's traffic to a link.
 *
 * <p>The leader's probes also queue behind the entries that it replicates, and any other leader's probes would do the
 * same. The result of a probe is therefore capped at the time in which the log grew by the size of a full probe. For
 * example, if the log grows by 640 KiB per second, a probe of 64 KiB is recorded as taking at most 100 ms.
 *
 * <p>On a link with very low bandwidth, the log never becomes busy enough for a full probe, and a full probe would
 * delay the heartbeats for seconds. Under a light load, this class therefore sends small probes and scales their times
 * up. It also sends small probes while a large entry is still being transferred.
 */
final class BandwidthProbes {
    static final int BYTES = 64 << 10;

    private static final int SMALL_BYTES = 8 << 10;

    /** This much of a small probe's duration may have been spent waiting for a CPU, so it is not scaled up. */
    private static final long NOISE_MICROS = 20_000;

    private static final int SAMPLES = 3;
    private static final long ROUND_MICROS = 1_000_000;
    private static final int EVERY_ROUNDS = 10;
    private static final int MAX_AGE_ROUNDS = 60;

    /** TCP's slow start needs this many round trips for a whole probe on an idle connection. */
    private static final int ROUND_TRIPS = 3;

    private final Map<Long, Deque<Long>> micros = new HashMap<>();
    private long roundsSinceProbe = EVERY_ROUNDS;

    /** This is a moving average, because on a low-bandwidth link a large entry arrives only every few rounds. */
    private long logBytesPerRound;

    private long lastNanos;
    private boolean isTransferring;

    /** Returns the padding of the round that ends next; 0 unless it is a probe. */
    int dueBytes() {
        if (roundsSinceProbe < EVERY_ROUNDS || logBytesPerRound < SMALL_BYTES) {
            return 0;
        }
        return logBytesPerRound < BYTES || isTransferring ? SMALL_BYTES : BYTES;
    }

    /** @param links the figures of the rounds without padding */
    void add(LatencyRound round, Map<Long, LinkLatency> links) {
        if (dueBytes() > 0) {
            long roundMicros = TimeUnit.NANOSECONDS.toMicros(round.nowNanos() - lastNanos);
            long mostMicros = roundMicros * BYTES / Math.max(logBytesPerRound, round.logBytes());
            int roundTrips = dueBytes() == BYTES ? ROUND_TRIPS : 1;
            links.forEach((id, link) -> {
                long probe = round.roundTripMicros().getOrDefault(id, mostMicros);
                add(id, Math.min(mostMicros, scaled(probe - roundTrips * link.getRoundTripMicros())));
            });
            roundsSinceProbe = 0;
        }
        micros.keySet().retainAll(++roundsSinceProbe > MAX_AGE_ROUNDS ? Set.of() : links.keySet());
        logBytesPerRound += (round.logBytes() - logBytesPerRound) / 4;
        lastNanos = round.nowNanos();
        isTransferring = round.transferNanos() > 0;
    }

    private long scaled(long probeMicros) {
        return probeMicros + Math.max(0, probeMicros - NOISE_MICROS) * (BYTES / dueBytes() - 1);
    }

    private void add(long member, long probeMicros) {
        Deque<Long> samples = micros.computeIfAbsent(member, any -> new ArrayDeque<>());
        samples.add(Math.max(0, probeMicros));
        if (samples.size() > SAMPLES) {
            samples.remove();
        }
    }

    /** Whether the newest probes show that the log's traffic uses at least a quarter of some link's bandwidth. */
    boolean fillsALink() {
        return micros.values().stream()
                .anyMatch(samples -> 4 * samples.getLast() * logBytesPerRound / BYTES >= ROUND_MICROS);
    }

    Collection<Long> to(long member) {
        return micros.getOrDefault(member, new ArrayDeque<>());
    }

    /** Empty until there are enough probes. */
    static OptionalLong quickest(LinkLatency link) {
        return link.getProbeMicrosCount() < SAMPLES
                ? OptionalLong.empty()
                : samples(link).min();
    }

    static OptionalLong slowest(LinkLatency link) {
        return samples(link).max();
    }

    private static LongStream samples(LinkLatency link) {
        return link.getProbeMicrosList().stream().mapToLong(Long::longValue);
    }
}
