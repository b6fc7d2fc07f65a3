package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Frames are told apart by their lengths. */
final class DelayLineTest {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong delayNanos = new AtomicLong(TimeUnit.HOURS.toNanos(1));
    private final BlockingQueue<Integer> sent = new LinkedBlockingQueue<>();
    private final DelayLine line = new DelayLine(this, delayNanos::get, timer, frame -> sent.add(frame.length));

    @AfterEach
    void stop() throws InterruptedException {
        timer.shutdownNow();
        timer.awaitTermination(1, TimeUnit.MINUTES);
    }

    private synchronized void send(int... lengths) {
        IntStream.of(lengths).forEach(length -> line.send(new byte[length]));
    }

    @Test
    void send_afterTheDelayHasEnded_doesNotOvertake() {
        send(1, 2);
        assertThat(sent).isEmpty();
        delayNanos.set(0);
        send(3);
        assertThat(sent).containsExactly(1, 2, 3);
    }

    @Test
    void heldFrame_linkHeals_isSentByTheTimer() throws InterruptedException {
        send(1);
        delayNanos.set(0);
        assertThat(sent.poll(1, TimeUnit.MINUTES)).isEqualTo(1);
    }

    @Test
    void send_lineIsFull_sendsTheOldestEarly() {
        send(1, DelayLine.MAX_BYTES);
        assertThat(sent).containsExactly(1);
        send(new int[DelayLine.MAX_FRAMES]);
        assertThat(sent).containsExactly(1, DelayLine.MAX_BYTES);
    }
}
