package io.lockstep.bench.load;

import io.lockstep.harness.process.Pacer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Offers more calls than the servers can serve. Calls start at a fixed rate, and their outcomes are counted in the
 * second in which they end. To bound this process's memory, a call beyond a limit of calls in flight is not sent, and
 * counts as given up.
 */
public final class OverloadGenerator {
    private static final int MAX_OUTSTANDING = 60_000;
    /** Calls start in bursts, because waking up for each one would take CPU time from the servers. */
    private static final int BURSTS_PER_SECOND = 1_000;
    /** If this process falls further behind its schedule, it skips calls. They still count as offered. */
    private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final GrpcConnections connections;
    private final OperationSource source;
    private final int ratePerSecond;
    private final Semaphore free = new Semaphore(MAX_OUTSTANDING);
    private final List<Second> seconds = new ArrayList<>();

    /**
     * The calls of one second. The caller's thread and the event loops count them.
     *
     * @param offered calls that were scheduled
     * @param givenUp calls that were not sent, because too many were in flight or this process fell behind
     */
    public record Second(LongAdder offered, LongAdder answered, LongAdder givenUp) {}

    /** @param spec the kind of calls, their rate and the duration */
    public OverloadGenerator(GrpcConnections connections, LoadSpec spec) {
        this.connections = connections;
        this.source = OperationSource.of(spec, 1).get(0);
        this.ratePerSecond = spec.ratePerSecond();
        for (int i = 0; i <= spec.seconds(); i++) {
            seconds.add(new Second(new LongAdder(), new LongAdder(), new LongAdder()));
        }
    }

    /** Sends calls for the duration of the load. Does not wait for the last responses. */
    public List<Second> run() throws InterruptedException {
        long beginNanos = System.nanoTime();
        Pacer.run(BURSTS_PER_SECOND, (seconds.size() - 1L) * BURSTS_PER_SECOND, (burst, dueNanos) -> {
            long calls = (burst + 1) * ratePerSecond / BURSTS_PER_SECOND - burst * ratePerSecond / BURSTS_PER_SECOND;
            for (long call = 0; call < calls; call++) {
                offer(dueNanos, beginNanos);
            }
        });
        return List.copyOf(seconds.subList(0, seconds.size() - 1));
    }

    private void offer(long dueNanos, long beginNanos) {
        Second now = second(dueNanos - beginNanos);
        now.offered.increment();
        if (System.nanoTime() - dueNanos > MAX_DELAY_NANOS || !free.tryAcquire()) {
            now.givenUp.increment();
            return;
        }
        connections.start(source.next(), (response, status) -> {
            free.release();
            if (status.isOk()) {
                second(System.nanoTime() - beginNanos).answered.increment();
            }
        });
    }

    private Second second(long sinceNanos) {
        return seconds.get((int) Math.min(TimeUnit.NANOSECONDS.toSeconds(sinceNanos), seconds.size() - 1));
    }
}
