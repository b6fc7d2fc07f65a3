package io.lockstep.node.serve.read;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.LeaderPatience;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a read may access this node's state, which may lag behind the cluster's.
 *
 * <p>A linearizable read must see every write that was acknowledged before the read arrived. So a <em>round</em> asks
 * for the commit index after the read has arrived, and the read waits until this node has applied that index
 * (ReadIndex, Raft thesis §6.4). A round serves all reads that were waiting when it began. A read that arrives later
 * joins the next round, because one in flight may have noted its index before a write that this read must see. Long
 * rounds overlap ({@link RoundsInFlight}). An answer serves only its own round, so answers may come in any order.
 *
 * <p>An example: the log is committed up to 10 when read A arrives and round 1 begins. A write is committed as 11, and
 * then read B arrives. Round 1 answers 10, and A waits until 10 is applied here. Round 2 begins for B, and answers 11.
 *
 * <p>What is committed stays committed. So once a round knows its index, its reads wait for that index until their own
 * deadlines, whoever leads by then, and the next round does not wait for them. A round that fails, takes too long or
 * sees another leader is abandoned: its reads join the next round, and its answer is ignored if it still comes. An
 * answer must never serve a later question (etcd #20418).
 *
 * <p>A read with a minimum revision also ends as soon as the state has that revision. If the state still lacks it when
 * the read's round ends, no client can have seen such a revision, and the read is rejected.
 *
 * <p>This class has no threads and no clock. {@link ReadGate} is its shell, and lets one thread call at a time. A
 * subclass may make reads wait for more than the commit index; nothing here depends on that.
 */
class ReadRounds {
    private final ReadLimits limits;
    private final LeaderPatience leaderTimeout;

    /** Reads that the next round serves. */
    private List<WaitingRead> next = new ArrayList<>();

    private final RoundsInFlight inFlight = new RoundsInFlight();
    /** Rounds that wait for their index to be applied. They then wait in {@link #unpublished} for their revision. */
    private final ThresholdWaitQueue<ReadRound> unapplied = new ThresholdWaitQueue<>();

    private final ThresholdWaitQueue<ReadRound> unpublished = new ThresholdWaitQueue<>();

    private int waiting;
    private boolean probing;
    private boolean stopped;
    private long pausedUntilNanos;
    private boolean leaderKnown;
    private long extensionNanos;

    private long begunTotal;
    private long failedTotal;

    private List<ReadRound> opened = new ArrayList<>();
    private List<WaitingRead> refused = new ArrayList<>();

    ReadRounds(ReadLimits limits, long nowNanos) {
        this.limits = limits;
        this.leaderTimeout = new LeaderPatience(limits.electionTimeout(), nowNanos);
        pausedUntilNanos = nowNanos;
    }

    /** Adds a read to the next round. */
    void add(WaitingRead read) {
        if (admit(read)) {
            next.add(read);
            if (read.minRevision > 0) {
                await(read, new ReadPosition(0, read.minRevision));
            }
        }
    }

    /** Adds a read that waits for a known index, and so needs no round. */
    void add(WaitingRead read, long index) {
        if (admit(read)) {
            await(read, new ReadPosition(index, 0));
        }
    }

    private boolean admit(WaitingRead read) {
        KvException refusal = reasonToRefuse(read);
        if (refusal != null) {
            read.end(0, refusal);
            read.giveAnswer(); // no callback is attached yet, so the executor is not needed
            return false;
        }
        waiting++;
        return true;
    }

    /** Returns the error for a read that may not even begin to wait, or null. */
    @Nullable
    KvException reasonToRefuse(WaitingRead read) {
        if (stopped || waiting >= limits.maxWaiting()) {
            return new KvException.Failed(stopped ? KvError.STOPPED : KvError.TOO_MANY_REQUESTS);
        }
        return null;
    }

    private void await(WaitingRead read, ReadPosition needed) {
        unapplied.add(needed.appliedIndex(), new ReadRound.Known(new ArrayList<>(List.of(read)), needed));
    }

    /** Requests a round to refresh the staleness bound, even without reads. Needs a known leader. */
    void probe() {
        probing = leaderKnown;
    }

    boolean isRoundDue(long nowNanos) {
        return inFlight.allowsAnother(nowNanos)
                && (probing || !next.isEmpty())
                && nowNanos - pausedUntilNanos >= 0
                && unapplied.size() + inFlight.size() < limits.maxUnapplied();
    }

    /** Starts a round. Its questions must be asked after this call, so that all its reads arrived before them. */
    ReadRound.Asking begin(long nowNanos, StalenessBound.Timestamp timestamp) {
        ReadRound.Asking round = newRound(next, timestamp, nowNanos);
        next = new ArrayList<>();
        inFlight.add(round, nowNanos);
        probing = false;
        begunTotal++;
        return round;
    }

    /** Creates the round that {@link #begin} starts. */
    ReadRound.Asking newRound(List<WaitingRead> reads, StalenessBound.Timestamp timestamp, long nowNanos) {
        return new ReadRound.OfKeys(reads, timestamp);
    }

    /** Records the answer to a round's question: its reads now wait until this node reaches {@code needed}. */
    void answered(ReadRound round, ReadPosition needed, long nowNanos) {
        if (inFlight.answered(round, nowNanos)) {
            if (round.hasReads() && !inFlight.overlaps()) {
                // The pause makes a busy node run fewer rounds, each with more reads.
                pause(nowNanos);
            }
            awaitPosition(round, needed);
        }
    }

    final void awaitPosition(ReadRound round, ReadPosition needed) {
        round.needed = needed;
        unapplied.add(needed.appliedIndex(), round);
    }

    /** Delays the next round. */
    final void pause(long nowNanos) {
        pausedUntilNanos = nowNanos + limits.pause().toNanos();
    }

    /** Ends the pause between rounds, because a round's reads have all been answered. */
    void answersGiven(long nowNanos) {
        pausedUntilNanos = nowNanos;
    }

    void failed(ReadRound round, long nowNanos) {
        failedTotal++;
        if (inFlight.remove(round)) {
            pause(nowNanos);
            requeue(round);
        }
    }

    /** Abandons the rounds in flight after a leadership change, instead of waiting for the old leader's answer. */
    void leadershipChanged(long nowNanos) {
        abandon(nowNanos);
    }

    /** Abandons all rounds in flight. The next one may start at once. */
    final void abandon(long nowNanos) {
        pausedUntilNanos = nowNanos;
        inFlight().forEach(this::requeue);
        inFlight.clear();
    }

    /** Moves the reads of a round to the next round. */
    void requeue(ReadRound round) {
        next.addAll(round.reads);
    }

    /** Abandons the matching rounds among those that already know their position. */
    final void requeueAnswered(Predicate<ReadRound> isObsolete) {
        for (ThresholdWaitQueue<ReadRound> rounds : List.of(unapplied, unpublished)) {
            rounds.forEach(round -> next.addAll(isObsolete.test(round) ? round.reads : List.of()));
            rounds.removeIf(isObsolete);
        }
    }

    /** Whether any round is waiting for this node to apply more of the log. */
    boolean awaitsState() {
        return unapplied.size() + unpublished.size() > 0;
    }

    /** Completes the rounds whose position the published view has now reached. */
    void published(ReadPosition position) {
        for (ReadRound round : unapplied.reached(position.appliedIndex())) {
            unpublished.add(round.needed.revision(), round);
        }
        for (ReadRound round : unpublished.reached(position.revision())) {
            round.reads.removeIf(WaitingRead::hasEnded);
            for (WaitingRead read : round.reads) {
                boolean isFuture = read.minRevision > position.revision();
                end(
                        read,
                        round.needed.appliedIndex(),
                        isFuture ? new KvException.Rejected(KvError.FUTURE_REVISION) : null);
            }
            opened.add(round);
        }
    }

    /** See {@link ReadGate#onCpuPressure}. */
    final void cpuPressure(boolean isShort, long lostNanos) {
        inFlight.setShortOfCpu(isShort);
        extensionNanos = lostNanos;
    }

    /** Ends overdue reads and abandons rounds that take too long. Called on every clock tick. */
    void tick(long nowNanos, boolean hasLeader) {
        leaderTimeout.observe(hasLeader, nowNanos);
        leaderKnown = hasLeader;
        abandonOverdueRounds(nowNanos);
        failOverdueReads(nowNanos);
        // A node may get answers for days without catching up. Rounds without reads only refresh the staleness bound,
        // and the oldest ones are reached first.
        unpublished.removeBeyond(limits.maxUnapplied(), round -> round.reads.isEmpty());
    }

    void abandonOverdueRounds(long nowNanos) {
        inFlight.removeBegunBefore(nowNanos - limits.roundTimeout().toNanos() - extensionNanos)
                .forEach(this::requeue);
    }

    void failOverdueReads(long nowNanos) {
        failUnanswered(read -> reasonToFailUnanswered(read, nowNanos));
        failAnswered(read -> read.isOverdue(nowNanos) ? new KvException.Failed(KvError.TIMEOUT) : null);
    }

    /** Returns the error for a read that still lacks its index and must stop waiting now, or null. */
    final @Nullable KvException reasonToFailUnanswered(WaitingRead read, long nowNanos) {
        KvError unavailable = unavailableError(read, nowNanos);
        if (unavailable != null) {
            return new KvException.Failed(unavailable);
        }
        return read.isOverdue(nowNanos) ? new KvException.Failed(KvError.TIMEOUT) : null;
    }

    /** Returns the error for a read that has waited too long for a server that could answer its round, or null. */
    @Nullable
    KvError unavailableError(WaitingRead read, long nowNanos) {
        return leaderTimeout.isOver(read.arrivedNanos, read.deadlineNanos, nowNanos) ? KvError.NO_LEADER : null;
    }

    /** Ends all reads, and refuses every later one. */
    void stop() {
        stopped = true;
        failUnanswered(read -> new KvException.Failed(KvError.STOPPED));
        failAnswered(read -> new KvException.Failed(KvError.STOPPED));
    }

    /** Applies {@link #fail} to the reads that still lack their index. */
    final void failUnanswered(Function<WaitingRead, @Nullable KvException> reason) {
        fail(next, reason);
        inFlight().forEach(round -> fail(round.reads, reason));
    }

    /** Applies {@link #fail} to the reads that only wait for this node to reach their position. */
    private void failAnswered(Function<WaitingRead, @Nullable KvException> reason) {
        for (ThresholdWaitQueue<ReadRound> rounds : List.of(unapplied, unpublished)) {
            rounds.forEach(round -> fail(round.reads, reason));
            rounds.removeIf(round -> round instanceof ReadRound.Known && round.reads.isEmpty());
        }
    }

    /** Fails each read for which {@code reason} returns an error, and removes all ended reads from the list. */
    final void fail(List<WaitingRead> reads, Function<WaitingRead, @Nullable KvException> reason) {
        reads.removeIf(read -> {
            KvException why = read.hasEnded() ? null : reason.apply(read);
            if (why != null) {
                end(read, 0, why);
                refused.add(read);
            }
            return read.hasEnded();
        });
    }

    private void end(WaitingRead read, long index, @Nullable KvException failure) {
        read.end(index, failure);
        waiting--;
    }

    /**
     * Rounds that ended since the last call, with the reads that they answer. Nothing is added to the list later: the
     * caller may read it while other threads use the rounds.
     */
    List<ReadRound> takeOpened() {
        if (opened.isEmpty()) {
            return List.of();
        }
        List<ReadRound> taken = opened;
        opened = new ArrayList<>();
        return taken;
    }

    /** Returns the reads that failed while waiting, since the last call. Nothing is added to the list later. */
    List<WaitingRead> takeRefused() {
        if (refused.isEmpty()) {
            return List.of();
        }
        List<WaitingRead> taken = refused;
        refused = new ArrayList<>();
        return taken;
    }

    final Stream<ReadRound.Asking> inFlight() {
        return inFlight.stream();
    }

    /** Whether {@link #probe} has requested the next round. */
    final boolean isProbing() {
        return probing;
    }

    long begunTotal() {
        return begunTotal;
    }

    long failedTotal() {
        return failedTotal;
    }

    int waiting() {
        return waiting;
    }
}
