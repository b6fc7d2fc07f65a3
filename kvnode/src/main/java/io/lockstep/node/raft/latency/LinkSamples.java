package io.lockstep.node.raft.latency;

import io.lockstep.proto.peer.LinkLatency;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The most recent round-trip times to one member. */
final class LinkSamples {
    static final int MAX_SAMPLES = 60;

    /**
     * A round trip is late if it takes this much longer than usual. TCP detects a lost packet when the next heartbeat
     * is sent, or after its own timeout of 200 ms or more.
     */
    private static final long LATE_MICROS = 80_000;

    /**
     * After this many rounds without a response, the member is considered gone. Fewer would not be enough, because a
     * lossy link occasionally loses a connection.
     */
    private static final int MAX_MISSES = 3;

    /** Newest first. */
    private final List<Long> micros = new ArrayList<>();

    private int misses;

    /** Records a round without a response, and returns whether the samples are outdated. */
    boolean miss() {
        return ++misses >= MAX_MISSES;
    }

    void add(long roundTripMicros) {
        misses = 0;
        micros.add(0, roundTripMicros);
        if (micros.size() > MAX_SAMPLES) {
            micros.remove(MAX_SAMPLES);
        }
    }

    /**
     * Summarises the samples; empty until there are enough of them. It reports the shortest recent round trip, because
     * that one includes the least queueing delay.
     */
    Optional<LinkLatency> latency() {
        if (micros.size() < LatencySamples.MIN_SAMPLES) {
            return Optional.empty();
        }
        long late = IntStream.range(0, micros.size()).filter(this::isLate).count();
        return Optional.of(LinkLatency.newBuilder()
                .setRoundTripMicros(shortest(0, LatencySamples.WINDOW))
                .setLatePercent((int) (100 * late / MAX_SAMPLES))
                .build());
    }

    /**
     * A round trip is late only if there are faster ones both before and after it. This distinguishes a lost packet
     * from a lasting change in the link's delay.
     */
    private boolean isLate(int at) {
        long usual = Math.max(shortest(at - 3, at + 1), shortest(at, at + 4));
        return micros.get(at) - usual >= LATE_MICROS;
    }

    private long shortest(int from, int to) {
        return Collections.min(micros.subList(Math.max(0, from), Math.min(to, micros.size())));
    }
}
