package io.lockstep.bench.load;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A load whose calls start at scheduled times, whether or not earlier calls have completed. Latency counts from the
 * scheduled time. If a slow server holds up the pacer, the delay of the following calls therefore shows in the result
 * (no coordinated omission).
 */
final class OpenLoop implements Loop {
    /** The pacer waits at this many calls in flight, so that a hung server cannot exhaust the client's memory. */
    static final int MAX_OUTSTANDING = 10_000;

    private static final long STOP_TIMEOUT_SECONDS = 30;

    private final Caller caller;
    private final OperationSource source;
    private final double intervalNanos;
    private final Semaphore free = new Semaphore(MAX_OUTSTANDING);
    private final Thread pacer = ClosedLoop.daemon("bench-pacer", this::pace);

    /** Written by the caller's thread, read by the pacer. */
    private volatile Era era = new Era(new Window(), new Window(), System.nanoTime());

    /** The time from which no call starts, or 0. Written by the caller's thread, read by the pacer. */
    private volatile long endNanos;

    /**
     * The moment at which one measurement window ends and the next begins. A call is assigned by its scheduled time, so
     * a call that is sent late still counts in the earlier window.
     */
    private record Era(Window before, Window from, long sinceNanos) {
        Window of(long intended) {
            return intended - sinceNanos >= 0 ? from : before;
        }
    }

    OpenLoop(Caller caller, OperationSource source, int ratePerSecond) {
        this.caller = caller;
        this.source = source;
        this.intervalNanos = (double) TimeUnit.SECONDS.toNanos(1) / ratePerSecond;
    }

    @Override
    public void start() {
        pacer.start();
    }

    @Override
    public void recordInto(Window next) {
        era = new Era(era.from(), next, System.nanoTime());
    }

    private void pace() {
        long begin = System.nanoTime();
        for (long call = 0; ; call++) {
            long intended = begin + (long) (call * intervalNanos);
            for (long now = System.nanoTime(); now < intended && !isOver(intended); now = System.nanoTime()) {
                LockSupport.parkNanos(intended - now);
            }
            if (isOver(intended) || !takePermit()) {
                return;
            }
            Operation operation = source.next();
            Window window = era.of(intended);
            caller.start(operation, (response, status) -> {
                window.record(System.nanoTime() - intended, status);
                ClosedLoop.learn(source, operation, response);
                free.release();
            });
        }
    }

    private boolean isOver(long intended) {
        long end = endNanos;
        return end != 0 && intended - end >= 0;
    }

    /** Waits until another call may start. Returns false, which ends the load, if the server answers nothing. */
    private boolean takePermit() {
        try {
            return free.tryAcquire(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            return false;
        }
    }

    @Override
    public void stop() throws InterruptedException {
        endNanos = System.nanoTime();
        pacer.join(TimeUnit.SECONDS.toMillis(STOP_TIMEOUT_SECONDS));
        if (!free.tryAcquire(MAX_OUTSTANDING, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw LoadFailedException.unanswered(MAX_OUTSTANDING - free.availablePermits(), STOP_TIMEOUT_SECONDS);
        }
        free.release(MAX_OUTSTANDING);
    }
}
