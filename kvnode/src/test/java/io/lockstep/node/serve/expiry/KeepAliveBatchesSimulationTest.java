package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.expiry.KeepAliveBatches.PendingBatch;
import io.lockstep.proto.forward.KeepAlive;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keep-alives over a log that answers late, never, or has no space. After each step: nothing waits while no command is in flight, none
 * waits for long, and each is sent once, or again after a refusal.
 */
class KeepAliveBatchesSimulationTest {
    private static final long MAX_WAIT_NANOS = Duration.ofMillis(50).toNanos();

    private long nowNanos = Long.MAX_VALUE - Duration.ofSeconds(2).toNanos();
    private final KeepAliveBatches packs = new KeepAliveBatches(nowNanos);
    private final List<PendingBatch> inFlight = new ArrayList<>();
    /** Since when each keep-alive waits to be sent. */
    private final Map<CompletableFuture<Long>, Long> waiting = new HashMap<>();

    private long refusedNanos = nowNanos - MAX_WAIT_NANOS;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void randomSteps_noKeepAliveWaitsLongerThanItMust(long seed) {
        Random random = new Random(seed);
        int most = 0;
        for (int i = 0; i < 3_000; i++) {
            step(random);
            for (PendingBatch next = packs.next(nowNanos); next != null; next = packs.next(nowNanos)) {
                next.callers()
                        .values()
                        .forEach(caller -> assertThat(waiting.remove(caller)).isNotNull());
                inFlight.add(next);
                most = Math.max(most, next.callers().size());
            }
            if (nowNanos - refusedNanos >= MAX_WAIT_NANOS) {
                assertThat(waiting.isEmpty() || !inFlight.isEmpty())
                        .as("nothing holds them up")
                        .isTrue();
                assertThat(waiting.values()).allMatch(since -> nowNanos - since < MAX_WAIT_NANOS);
            }
        }
        assertThat(most).as("largest pack").isGreaterThan(3);
    }

    private void step(Random random) {
        switch (random.nextInt(8)) {
            case 0, 1, 2, 3 ->
                waiting.putIfAbsent(
                        packs.add(
                                KeepAlive.newBuilder()
                                        .setLease(random.nextInt(50))
                                        .build(),
                                nowNanos),
                        nowNanos);
            case 4 -> nowNanos += Duration.ofMillis(random.nextInt(20)).toNanos();
            default -> {
                if (!inFlight.isEmpty()) {
                    answer(inFlight.remove(random.nextInt(inFlight.size())), random.nextInt(10) == 0);
                }
            }
        }
    }

    private void answer(PendingBatch batch, boolean isRefused) {
        KvException failure = isRefused ? new KvException.Failed(KvError.TOO_MANY_REQUESTS) : null;
        boolean isFinal = packs.answered(batch, failure, nowNanos);
        assertThat(isFinal).isEqualTo(!isRefused || nowNanos - batch.deadlineNanos() >= 0);
        if (!isFinal) {
            refusedNanos = nowNanos;
            batch.callers().values().forEach(caller -> waiting.put(caller, nowNanos));
        }
    }
}
