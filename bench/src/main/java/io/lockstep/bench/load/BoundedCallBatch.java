package io.lockstep.bench.load;

import io.grpc.Status;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Calls that must all succeed, of which only a few are in flight at a time. One thread starts them and waits. */
public final class BoundedCallBatch {
    private static final long STEP_TIMEOUT_SECONDS = 30;

    private final String what;
    private final int maxInFlight;
    private final Semaphore free;
    /** Written by the I/O threads, read by the thread that starts the calls. */
    private final AtomicReference<@Nullable Status> firstFailure = new AtomicReference<>();

    /** @param what names the work in the message of a failure */
    public BoundedCallBatch(String what, int maxInFlight) {
        this.what = what;
        this.maxInFlight = maxInFlight;
        this.free = new Semaphore(maxInFlight);
    }

    /** Waits until another call may start, and returns the completion for it. Fails like {@link #await}. */
    public LoadClient.Completion next() throws InterruptedException {
        take(1);
        return (response, status) -> {
            if (!status.isOk()) {
                firstFailure.compareAndSet(null, status);
            }
            free.release();
        };
    }

    /**
     * Waits for the calls in flight.
     *
     * @throws LoadFailedException if a call has failed, or after 30 s
     */
    public void await() throws InterruptedException {
        take(maxInFlight);
    }

    private void take(int permits) throws InterruptedException {
        if (!free.tryAcquire(permits, STEP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new LoadFailedException(what + " timed out");
        }
        Status failure = firstFailure.get();
        if (failure != null) {
            throw new LoadFailedException(what + " failed: " + MeasurementWindow.describe(failure));
        }
    }
}
