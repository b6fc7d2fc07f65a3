package io.lockstep.node.serve.read;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.NoLeaderTimeout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a read may access this node's state, which may lag behind the state of the cluster.
 *
 * <p>A linearizable read must see every write that was acknowledged before the read arrived. The node therefore asks
 * for the commit index after the read has arrived, and the read waits until this node has applied that index
 * (ReadIndex, Raft thesis §6.4). One such query is called a <em>round</em>, and serves all reads that were waiting when
 * the round began.
 *
 * <p>A read that arrives later joins the next round. It cannot use a round that is already in flight, because that
 * round may have obtained its index before a write that the read must see. If rounds take long, several of them may be
 * in flight at once ({@link RoundsInFlight}). Each response is used only for its own round, so responses may arrive in
 * any order.
 *
 * <p>For example, the log is committed up to index 10 when read A arrives and round 1 begins. A write is then committed
 * at index 11, and afterwards read B arrives. Round 1 returns 10, so A waits until this node has applied index 10.
 * Round 2 begins for B, and returns 11.
 *
 * <p>A committed entry stays committed. Once a round knows its index, its reads therefore keep waiting for that index
 * until their own deadlines, even if the leader changes. The next round can start without waiting for those reads.
 *
 * <p>A round that does not know its index yet is abandoned if it fails, if it takes too long, or if the leader changes.
 * Its reads join the next round, and its response is ignored if it still arrives. The response to one query must never
 * be used for a later query (etcd #20418).
 *
 * <p>A read may specify a minimum revision. Such a read also proceeds as soon as the state has reached that revision,
 * without waiting for its round. If the state has still not reached the revision when the round ends, no client can
 * have seen that revision, and the read is rejected.
 *
 * <p>This class starts no threads and reads no clock. {@link ReadGate} passes in the time, and ensures that only one
 * thread calls at a time. A subclass may make reads wait for more than the commit index, but the logic in this class
 * does not depend on that.
 */
class ReadRounds {
    private final ReadLimits limits;
    private final NoLeaderTimeout leaderTimeout;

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
        this.leaderTimeout = new NoLeaderTimeout(limits.electionTimeout(), nowNanos);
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
            read.giveResponse(); // no callback is attached yet, so the executor is not needed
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

    /** Records the response to a round's question: its reads now wait until this node reaches {@code needed}. */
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
    void responsesGiven(long nowNanos) {
        pausedUntilNanos = nowNanos;
    }

    void failed(ReadRound round, long nowNanos) {
        failedTotal++;
        if (inFlight.remove(round)) {
            pause(nowNanos);
            requeue(round);
        }
    }

    /** Abandons the rounds in flight after a leadership change, instead of waiting for the old leader's response. */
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
        // A node may get responses for days without catching up. Rounds without reads only refresh the staleness bound,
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
