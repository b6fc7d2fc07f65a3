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
 * Decides when a round probes the links' bandwidth, and keeps the results.
 *
 * <p>A thin link has a short round trip, and the links between followers carry no entries to compare it with. So while
 * the log is busy, every tenth round is padded. That adds at most a tenth of the log's bytes to a link.
 *
 * <p>A leader's probe also waits behind its own entries, as any leader's would. So a probe counts with no more than the
 * time in which the log has received as many bytes.
 */
final class BandwidthProbes {
    static final int BYTES = 64 << 10;

    private static final int SAMPLES = 3;
    private static final int EVERY_ROUNDS = 10;
    private static final int MAX_AGE_ROUNDS = 60;

    /** TCP's slow start needs this many round trips for a probe on an idle connection. */
    private static final int ROUND_TRIPS = 3;

    private final Map<Long, Deque<Long>> micros = new HashMap<>();
    private long roundsSinceProbe = EVERY_ROUNDS;
    private long lastLogBytes;
    private long lastNanos;

    /** Whether the round that ends next is a probe. */
    boolean isDue() {
        return roundsSinceProbe >= EVERY_ROUNDS && lastLogBytes >= BYTES;
    }

    /** @param links the figures of the rounds without padding */
    void add(LatencyRound round, Map<Long, LinkLatency> links) {
        if (isDue()) {
            long roundMicros = TimeUnit.NANOSECONDS.toMicros(round.nowNanos() - lastNanos);
            long mostMicros = roundMicros * BYTES / Math.max(lastLogBytes, round.logBytes());
            links.forEach((id, link) -> {
                long probe = round.roundTripMicros().getOrDefault(id, mostMicros);
                add(id, Math.min(mostMicros, probe - ROUND_TRIPS * link.getRoundTripMicros()));
            });
            roundsSinceProbe = 0;
        }
        micros.keySet().retainAll(++roundsSinceProbe > MAX_AGE_ROUNDS ? Set.of() : links.keySet());
        lastLogBytes = round.logBytes();
        lastNanos = round.nowNanos();
    }

    private void add(long member, long probeMicros) {
        Deque<Long> samples = micros.computeIfAbsent(member, any -> new ArrayDeque<>());
        samples.add(Math.max(0, probeMicros));
        if (samples.size() > SAMPLES) {
            samples.remove();
        }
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
