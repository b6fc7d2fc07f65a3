package io.lockstep.node.boot.wiring;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.base.position.ClockSkewDetector;
import io.lockstep.node.base.position.ClockSkewDetector.Finding;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.state.mvcc.ReadView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the other members' clocks, and publishes the finding of {@link ClockSkewDetector}. The clock thread calls it. */
final class ClockSkewMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ClockSkewMonitor.class);
    private static final String KIND = "clock";
    private static final long ROUND_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long REPEAT_NANOS = Duration.ofHours(1).toNanos();
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final StorageStage storage;
    private final ReplicationStage replication;
    private final MaintenanceClock clock;

    private CompletableFuture<?> round = CompletableFuture.completedFuture(null);
    private long askedNanos;

    /** Used by the thread that ends a round, like the next field. A round starts only after the last one has ended. */
    private final ClockSkewDetector detector = new ClockSkewDetector();

    private long loggedNanos;

    /** Written by the thread that ends a round; read by Status and by scrapes of the metrics. */
    private volatile Finding finding = Finding.NONE;

    /**
     * How far this clock is ahead of the median; 0 with fewer than three clocks. Written by the thread that ends a
     * round, read by calls that look up a time.
     */
    private volatile long aheadOfMostMillis;

    ClockSkewMonitor(StorageStage storage, ReplicationStage replication) {
        this.storage = storage;
        this.replication = replication;
        this.clock = storage.clock;
        this.askedNanos = clock.nanoTime() - ROUND_NANOS;
        replication
                .group
                .messenger()
                .handle(
                        KIND,
                        (from, payload) -> CompletableFuture.completedFuture(
                                ByteString.copyFrom(Longs.toByteArray(wallMillis()))));
    }

    /** Returns this member's time, corrected by its last known offset from the median of all members. */
    long commonMillis() {
        return wallMillis() - aheadOfMostMillis;
    }

    private long wallMillis() {
        return clock.wallMillis();
    }

    String warning() {
        return finding.warning();
    }

    void register(CallbackMetrics metrics) {
        metrics.gauge(
                "lockstep_clock_offset_seconds",
                "How far this member's clock is ahead of the others'; negative if it is behind. For ten minutes after"
                        + " a jump of the clock, or a change from the future, it is that distance.",
                () -> finding.aheadMillis() / 1000.0);
    }

    void onTick(long nowNanos) {
        if (nowNanos - askedNanos < ROUND_NANOS || !round.isDone()) {
            return;
        }
        askedNanos = nowNanos;
        long stampMillis = newestStampMillis();
        long nanos = clock.nanoTime();
        long wallMillis = wallMillis();
        List<CompletableFuture<List<Long>>> answers =
                replication.submitter.others().stream().map(this::ask).toList();
        round = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        answers.stream().flatMap(each -> each.join().stream()).toList())
                .thenAccept(ahead -> {
                    aheadOfMostMillis = ahead.size() < 2 ? 0 : ClockSkewDetector.aheadOfMedian(ahead);
                    publish(
                            detector.evaluate(new ClockSkewDetector.Reading(nanos, wallMillis, stampMillis, ahead)),
                            nanos);
                });
    }

    private long newestStampMillis() {
        try (ReadView view = storage.view()) {
            return view.newestStampMillis();
        }
    }

    /** The result is empty if the member does not answer. */
    private CompletableFuture<List<Long>> ask(long member) {
        long sentMillis = wallMillis();
        return replication
                .group
                .messenger()
                .call(member, KIND, ByteString.EMPTY, TIMEOUT)
                .thenApply(answer -> List.of(
                        ClockSkewDetector.ahead(sentMillis, Longs.fromByteArray(answer.toByteArray()), wallMillis())))
                .exceptionally(failure -> List.of());
    }

    private void publish(Finding next, long nowNanos) {
        if (next.warning().isEmpty()) {
            if (!warning().isEmpty()) {
                LOG.info("this member's clock seems to be right again");
            }
        } else if (warning().isEmpty() || nowNanos - loggedNanos >= REPEAT_NANOS) {
            loggedNanos = nowNanos;
            LOG.warn("this member {}", next.warning());
        }
        finding = next;
    }
}
