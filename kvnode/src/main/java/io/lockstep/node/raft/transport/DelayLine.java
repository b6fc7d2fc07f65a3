package io.lockstep.node.raft.transport;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Delays the outgoing frames of one stream, to simulate a slow link. Frames keep their order, even when the delay
 * changes. No frame is dropped: if the queue is full, the oldest frames are sent early. If no delay is set, a frame is
 * sent immediately.
 *
 * <p>This object is guarded by the lock of its stream. Sending threads already hold that lock when they call, and the
 * timer thread acquires it.
 */
final class DelayLine {
    static final int MAX_FRAMES = 65_536;
    static final int MAX_BYTES = 32 << 20;

    /** How soon waiting frames notice that their link has healed. */
    private static final long MAX_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Held(byte[] frame, long sinceNanos) {}

    private final Object lock;
    private final LongSupplier delayNanos;
    private final ScheduledExecutorService timer;
    private final Consumer<byte[]> wire;
    private final Queue<Held> held = new ArrayDeque<>();
    private long bytes;
    private boolean scheduled;

    /** @param wire sends a frame; may throw {@link IllegalStateException} once the stream has ended */
    DelayLine(Object lock, LongSupplier delayNanos, ScheduledExecutorService timer, Consumer<byte[]> wire) {
        this.lock = lock;
        this.delayNanos = delayNanos;
        this.timer = timer;
        this.wire = wire;
    }

    void send(byte[] frame) {
        if (held.isEmpty() && delayNanos.getAsLong() == 0) {
            wire.accept(frame);
            return;
        }
        held.add(new Held(frame, System.nanoTime()));
        bytes += frame.length;
        sendDue();
    }

    private void sendDue() {
        try {
            for (Held oldest = held.peek(); oldest != null; oldest = held.peek()) {
                long leftNanos = oldest.sinceNanos + delayNanos.getAsLong() - System.nanoTime();
                if (leftNanos > 0 && held.size() <= MAX_FRAMES && bytes <= MAX_BYTES) {
                    wakeAfter(Math.min(leftNanos, MAX_SLEEP_NANOS));
                    return;
                }
                bytes -= held.remove().frame.length;
                wire.accept(oldest.frame);
            }
        } catch (IllegalStateException | RejectedExecutionException ended) {
            // The stream or the node has ended, so these frames are lost like any others in flight.
            held.clear();
            bytes = 0;
        }
    }

    private void wakeAfter(long nanos) {
        if (!scheduled) {
            timer.schedule(this::wake, nanos, TimeUnit.NANOSECONDS);
            scheduled = true;
        }
    }

    private void wake() {
        synchronized (lock) {
            scheduled = false;
            sendDue();
        }
    }
}
