package io.lockstep.node.raft.latency;

import io.lockstep.proto.peer.LinkLatency;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The newest round trips to one member. */
final class LinkSamples {
    private static final int MAX_SAMPLES = 30;

    /** TCP waits at least 200 ms before it sends a lost packet again. */
    private static final long LATE_MICROS = 200_000;

    /** Fewer late round trips are ordinary pauses. */
    private static final int MIN_LATE = 5;

    /** Newest first. */
    private final List<Long> micros = new ArrayList<>();

    void add(long roundTripMicros) {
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
                .setLatePercent(late < MIN_LATE ? 0 : (int) (100 * late / micros.size()))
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
