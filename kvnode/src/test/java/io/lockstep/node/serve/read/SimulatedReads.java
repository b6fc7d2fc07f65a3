package io.lockstep.node.serve.read;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@link ReadRounds} as its shell drives it, on simulated time. */
final class SimulatedReads {
    static final ReadLimits LIMITS =
            new ReadLimits(100, 5, Duration.ofSeconds(1), Duration.ofMillis(1_500), Duration.ofMillis(10));

    final SiteAwareReadRounds rounds;
    /** In the order in which they began; the newest ones may be in flight. */
    final List<ReadRound.Asking> begun = new ArrayList<>();

    private final StalenessBound bound = new StalenessBound(0);
    final List<StalenessBound.Timestamp> proven = new ArrayList<>();
    boolean hasLeader = true;
    ReadPosition here = ReadPosition.START;
    long nowNanos = Long.MAX_VALUE - Duration.ofSeconds(2).toNanos(); // runs over within most tests

    SimulatedReads() {
        this(LIMITS);
    }

    SimulatedReads(ReadLimits limits) {
        rounds = new SiteAwareReadRounds(limits, nowNanos);
        pass(20);
    }

    WaitingRead read(long minRevision, long timeoutMillis) {
        WaitingRead read = new WaitingRead(
                nowNanos, nowNanos + Duration.ofMillis(timeoutMillis).toNanos(), minRevision, Runnable::run);
        rounds.add(read);
        settle();
        return read;
    }

    WaitingRead read() {
        return read(0, 7_000);
    }

    /** Runs enough long rounds that the next ones overlap. They leave no trace in {@link #begun} or {@link #proven}. */
    void learnLongRounds() {
        for (int i = 0; i < RoundsInFlight.LONG_IN_A_ROW; i++) {
            read(WaitingRead.OF_CLUSTER, 7_000);
            pass(160);
            answer(newest(), 0);
        }
        begun.clear();
        proven.clear();
    }

    ReadRound.Asking newest() {
        return begun.get(begun.size() - 1);
    }

    void answer(ReadRound round, long index) {
        answer(round, new ReadPosition(index, 0));
    }

    void answer(ReadRound round, ReadPosition needed) {
        rounds.answered(round, needed, nowNanos);
        settle();
    }

    void fail(ReadRound round) {
        rounds.failed(round, nowNanos);
        settle();
    }

    void changeLeader() {
        rounds.leadershipChanged(nowNanos);
        settle();
    }

    /** To be called before a state with this record is published. */
    void changeSite(SiteRecord site) {
        rounds.siteChanged(site, nowNanos);
        settle();
    }

    void publish(long appliedIndex, long revision) {
        here = new ReadPosition(appliedIndex, revision);
        settle();
    }

    /** The clock ticks every 20 ms. */
    void pass(long millis) {
        for (long end = nowNanos + Duration.ofMillis(millis).toNanos(); nowNanos - end < 0; ) {
            nowNanos += Duration.ofMillis(20).toNanos();
            rounds.tick(nowNanos, hasLeader);
            settle();
        }
    }

    /** What follows from a change; responses are given at once. */
    void settle() {
        rounds.published(here);
        for (ReadRound round : rounds.takeOpened()) {
            if (round instanceof ReadRound.OfKeys ofKeys) {
                proven.add(ofKeys.begun);
            }
            round.reads.forEach(WaitingRead::giveResponse);
            if (!round.reads.isEmpty()) {
                rounds.responsesGiven(nowNanos);
            }
        }
        rounds.takeRefused().forEach(WaitingRead::giveResponse);
        if (rounds.isRoundDue(nowNanos)) {
            begun.add(rounds.begin(nowNanos, bound.timestamp()));
        }
    }

    /** Why the read was refused; null: it waits, or has its response. */
    static @Nullable KvError refusal(CompletableFuture<?> response) {
        return response.isCompletedExceptionally()
                ? response.handle((found, failure) -> ((KvException) KvException.causeOf(failure)).error())
                        .join()
                : null;
    }

    static @Nullable KvError refusal(WaitingRead read) {
        return refusal(read.response);
    }
}
