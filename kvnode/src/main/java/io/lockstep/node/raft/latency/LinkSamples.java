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

    /** TCP notices a lost packet with the next heartbeat, or after its own timeout of 200 ms or more. */
    private static final long LATE_MICROS = 80_000;

    /** A lossy link loses a connection now and then. After this many rounds without an answer, the member is gone. */
    private static final int MAX_MISSES = 3;

    /** Newest first. */
    private final List<Long> micros = new ArrayList<>();

    private int misses;

    /** Records a round without an answer, and returns whether the samples are outdated. */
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

    /** Empty until there are enough samples. The shortest round trip has waited least in queues. */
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

    /** A late round trip has quick ones both before and after it, unlike those of a link whose delay has changed. */
    private boolean isLate(int at) {
        long usual = Math.max(shortest(at - 3, at + 1), shortest(at, at + 4));
        return micros.get(at) - usual >= LATE_MICROS;
    }

    private long shortest(int from, int to) {
        return Collections.min(micros.subList(Math.max(0, from), Math.min(to, micros.size())));
    }
}
