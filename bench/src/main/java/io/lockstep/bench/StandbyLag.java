package io.lockstep.bench;

import io.grpc.Channel;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadSpec.KeySpec;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Measures how much later a revision can be read at a standby than at its source. Both are polled at a fixed interval,
 * however far the standby lags, so long lags get their full weight. The interval is also the resolution.
 */
final class StandbyLag {
    private static final long PAUSE_MILLIS = 5;
    private static final long TIMEOUT_SECONDS = 120;
    private static final RangeRequest ANY_KEY = RangeRequest.newBuilder()
            .setKey(KeySpec.key(0))
            .setCountOnly(true)
            .setSerializable(true)
            .build();

    private record Seen(long revision, long nanos) {}

    private final Channel source;
    private final Channel standby;
    /** Revisions that were seen at the source but not yet at the standby. Each poll adds at most one. */
    private final Deque<Seen> missing = new ArrayDeque<>();

    private final Histogram nanos = new Histogram(3);

    StandbyLag(Channel source, Channel standby) {
        this.source = source;
        this.standby = standby;
    }

    void sample(int seconds) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - end < 0) {
            askSource();
            askStandby();
        }
    }

    /** Waits until the standby has reached the source's current revision. */
    void awaitStandby() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        askSource();
        while (!missing.isEmpty()) {
            if (System.nanoTime() - end > 0) {
                throw new LoadFailedException("the standby still lacks revision "
                        + missing.element().revision() + " after " + TIMEOUT_SECONDS + " s");
            }
            askStandby();
        }
    }

    double millisAt(double percentile) {
        return nanos.getValueAtPercentile(percentile) / 1e6;
    }

    private void askSource() {
        missing.add(new Seen(revision(source), System.nanoTime()));
    }

    private void askStandby() throws InterruptedException {
        long arrived = revision(standby);
        while (!missing.isEmpty() && missing.element().revision() <= arrived) {
            nanos.recordValue(System.nanoTime() - missing.remove().nanos());
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }

    private static long revision(Channel site) {
        return KVGrpc.newBlockingStub(site)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .range(ANY_KEY)
                .getHeader()
                .getRevision();
    }
}
