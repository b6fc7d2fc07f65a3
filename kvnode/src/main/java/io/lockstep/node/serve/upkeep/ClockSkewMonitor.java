package io.lockstep.node.serve.upkeep;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.base.position.ClockSkewDetector;
import io.lockstep.node.base.position.ClockSkewDetector.Finding;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.state.mvcc.ReadView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the other members' clocks, and publishes the finding of {@link ClockSkewDetector}. The clock thread calls it. */
public final class ClockSkewMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ClockSkewMonitor.class);
    private static final String KIND = "clock";
    private static final long ROUND_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long REPEAT_NANOS = Duration.ofHours(1).toNanos();
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final LocalMember member;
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

    public ClockSkewMonitor(LocalMember member) {
        this.member = member;
        this.clock = member.clock();
        this.askedNanos = clock.nanoTime() - ROUND_NANOS;
        member.messenger()
                .handle(
                        KIND,
                        (from, payload) -> CompletableFuture.completedFuture(
                                ByteString.copyFrom(Longs.toByteArray(wallMillis()))));
    }

    /** Returns this member's time, corrected by its last known offset from the median of all members. */
    public long commonMillis() {
        return wallMillis() - aheadOfMostMillis;
    }

    private long wallMillis() {
        return clock.wallMillis();
    }

    /** Returns how far this clock is ahead of the others, as far as that is known. */
    public long aheadMillis() {
        return finding.aheadMillis();
    }

    /** Returns a warning about a clock that seems wrong, or an empty string. It is printed after the member's name. */
    public String warning() {
        return finding.warning();
    }

    public void onTick(long nowNanos) {
        if (nowNanos - askedNanos < ROUND_NANOS || !round.isDone()) {
            return;
        }
        askedNanos = nowNanos;
        long stampMillis = newestStampMillis();
        long nanos = clock.nanoTime();
        long wallMillis = wallMillis();
        List<CompletableFuture<List<Long>>> responses =
                member.others().stream().map(this::ask).toList();
        round = CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        responses.stream().flatMap(each -> each.join().stream()).toList())
                .thenAccept(ahead -> {
                    aheadOfMostMillis = ahead.size() < 2 ? 0 : ClockSkewDetector.aheadOfMedian(ahead);
                    publish(
                            detector.evaluate(new ClockSkewDetector.Reading(nanos, wallMillis, stampMillis, ahead)),
                            nanos);
                });
    }

    private long newestStampMillis() {
        try (ReadView view = member.view()) {
            return view.newestStampMillis();
        }
    }

    /** The result is empty if the member does not answer. */
    private CompletableFuture<List<Long>> ask(long memberId) {
        long sentMillis = wallMillis();
        return member.messenger()
                .call(memberId, KIND, ByteString.EMPTY, TIMEOUT)
                .thenApply(response -> List.of(
                        ClockSkewDetector.ahead(sentMillis, Longs.fromByteArray(response.toByteArray()), wallMillis())))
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
