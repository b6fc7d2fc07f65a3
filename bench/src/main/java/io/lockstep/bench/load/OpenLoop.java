package io.lockstep.bench.load;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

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
    private final Semaphore free = new Semaphore(MAX_OUTSTANDING);
    private final Pacer pacer;

    /** Written by the caller's thread, read by the pacer. */
    private volatile Era era = new Era(new Window(), new Window(), System.nanoTime());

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
        this.pacer = new Pacer("bench-pacer", ratePerSecond, (number, dueNanos) -> send(dueNanos));
    }

    @Override
    public void start() {
        pacer.start();
    }

    @Override
    public void recordInto(Window next) {
        era = new Era(era.from(), next, System.nanoTime());
    }

    private void send(long dueNanos) throws InterruptedException {
        free.acquire();
        Operation operation = source.next();
        Window window = era.of(dueNanos);
        caller.start(operation, (response, status) -> {
            window.record(System.nanoTime() - dueNanos, status);
            source.learn(operation, response);
            free.release();
        });
    }

    @Override
    public void stop() throws InterruptedException {
        pacer.stop();
        if (!free.tryAcquire(MAX_OUTSTANDING, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw LoadFailedException.unanswered(MAX_OUTSTANDING - free.availablePermits(), STOP_TIMEOUT_SECONDS);
        }
        free.release(MAX_OUTSTANDING);
    }
}
