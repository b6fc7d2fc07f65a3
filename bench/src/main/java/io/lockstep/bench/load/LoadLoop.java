package io.lockstep.bench.load;

/**
 * A load that runs until it is stopped. A call is counted in the measurement period ({@link MeasurementWindow}) in which it
 * started, however late it completes, so that a call that hangs beyond the end of the measurement is not missed.
 */
interface LoadLoop {
    void start();

    void recordInto(MeasurementWindow window);

    /** Stops sending and waits for the calls in flight. The recorded measurements do not change afterwards. */
    void stop() throws InterruptedException;
}
