package io.lockstep.bench.load;

import io.lockstep.harness.process.Pacer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A load whose calls start at scheduled times, whether or not earlier calls have completed. Latency counts from the
 * scheduled time. If a slow server holds up the pacer, the delay of the following calls therefore shows in the result
 * (no coordinated omission).
 */
final class OpenLoop implements LoadLoop {
    /** The pacer waits at this many calls in flight, so that a hung server cannot exhaust the client's memory. */
    static final int MAX_OUTSTANDING = 10_000;

    private static final long STOP_TIMEOUT_SECONDS = 30;

    private final LoadClient client;
    private final OperationSource source;
    private final Semaphore free = new Semaphore(MAX_OUTSTANDING);
    private final Pacer pacer;

    /** Written by the caller's thread, read by the pacer. */
    private volatile WindowBoundary boundary =
            new WindowBoundary(new MeasurementWindow(), new MeasurementWindow(), System.nanoTime());

    /**
     * The moment at which one measurement window ends and the next begins. A call is assigned by its scheduled time, so
     * a call that is sent late still counts in the earlier window.
     */
    private record WindowBoundary(MeasurementWindow before, MeasurementWindow from, long sinceNanos) {
        MeasurementWindow of(long intended) {
            return intended - sinceNanos >= 0 ? from : before;
        }
    }

    OpenLoop(LoadClient client, OperationSource source, int ratePerSecond) {
        this.client = client;
        this.source = source;
        this.pacer = new Pacer("bench-pacer", ratePerSecond, (number, dueNanos) -> send(dueNanos));
    }

    @Override
    public void start() {
        pacer.start();
    }

    @Override
    public void recordInto(MeasurementWindow next) {
        boundary = new WindowBoundary(boundary.from(), next, System.nanoTime());
    }

    private void send(long dueNanos) throws InterruptedException {
        free.acquire();
        Operation operation = source.next();
        MeasurementWindow window = boundary.of(dueNanos);
        client.start(operation, (response, status) -> {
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
