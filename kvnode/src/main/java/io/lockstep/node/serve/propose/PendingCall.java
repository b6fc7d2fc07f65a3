package io.lockstep.node.serve.propose;

import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.state.apply.CommandResult;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A command that this node has proposed, and whose caller is waiting for the result.
 *
 * <p>The leader may fail while the command is in flight. The command must then be neither forgotten nor executed twice.
 * To ensure this, each submission of the command to a leader is an {@link Attempt}, which is valid only in that
 * leader's term. An attempt ends in one of three ways:
 *
 * <ul>
 *   <li>This node applies the command, which produces the result.
 *   <li>The leader responds that it did not append the command.
 *   <li>This node applies an entry of a later term without having applied the command. Terms never decrease along a log
 *       (Raft §5.3), so the command is not in the log, and this attempt can never add it.
 * </ul>
 *
 * <p>In the last two cases, the command returns to the send queue. Several threads may notice at the same time that an
 * attempt has ended. Each of them tries a compare-and-set on {@link #state}, and only the thread that succeeds acts. As
 * a result, a command is resent only if it certainly was not executed, and is reported as failed only if it certainly
 * never will be executed.
 */
final class PendingCall extends Proposal {
    final long counter;
    final Caller caller;
    final CompletableFuture<CommandResult> result = new CompletableFuture<>();

    /** The command, encoded as one element of {@code CommandBatch.commands}: tag, length, bytes. */
    private final byte[] encoded;

    /** Updated by compare-and-set from the sender, the peer event loops, the apply thread and the clock thread. */
    private final AtomicReference<State> state = new AtomicReference<>(Phase.QUEUED);

    /** Written by the thread that admits the call, read by the one that ends it. */
    private volatile @Nullable Permit permit;

    /** Written by the thread that admits the call, read by the apply thread. */
    volatile long admittedNanos;

    /** Set before the call is passed to the sender. */
    boolean renewsLeases;

    /**
     * How far the deadline has been postponed because this node was applying long-running commands. Used only by the
     * clock thread.
     */
    long extensionNanos;

    /**
     * The caller that waits for the command.
     *
     * @param executor the executor on which the caller is notified, because the threads that learn the outcome must not
     *     run the caller's code
     * @param maxExtensionNanos the most by which the deadline is postponed if this node is busy applying long-running
     *     commands after the command was sent
     * @param accepted completes once the leader has the command; null unless the write is {@code ack=accepted}. After
     *     it has completed, the command is never resent, because a resent command could overwrite the caller's later
     *     write to the same key
     */
    record Caller(
            Executor executor,
            long arrivedNanos,
            long deadlineNanos,
            long maxExtensionNanos,
            @Nullable CompletableFuture<Void> accepted) {
        Caller(Executor executor, long arrivedNanos, long deadlineNanos, @Nullable CompletableFuture<Void> accepted) {
            this(executor, arrivedNanos, deadlineNanos, 0, accepted);
        }
    }

    PendingCall(long counter, byte[] encoded, int featureLevel, Caller caller) {
        super(encoded.length, featureLevel, caller.arrivedNanos, caller.deadlineNanos);
        this.counter = counter;
        this.encoded = encoded;
        this.caller = caller;
    }

    @Override
    void writeTo(ByteBuffer entry) {
        entry.put(encoded);
    }

    void admit(Permit given, long nowNanos) {
        admittedNanos = nowNanos;
        permit = given;
    }

    boolean wasAdmitted() {
        return permit != null;
    }

    void releasePermit() {
        Permit held = permit;
        if (held != null) {
            held.release();
        }
    }

    @Override
    boolean isUrgent() {
        return renewsLeases;
    }

    @Override
    boolean hasEnded() {
        return result.isDone();
    }

    private State state() {
        return Objects.requireNonNull(state.get());
    }

    /** A command that was accepted in this leader's queue is sent in the same term or not at all. */
    @Override
    boolean begin(Attempt attempt, RaftLeadership leader) {
        if (result.isDone()) {
            return false;
        }
        if (state() instanceof Accepted accepted) {
            return accepted.inQueue
                    && (accepted.attempt.term == attempt.term
                            ? state.compareAndSet(accepted, new Accepted(attempt, false))
                            : returnToQueue(accepted.attempt));
        }
        return state.compareAndSet(Phase.QUEUED, attempt);
    }

    /** An accepted command is never requeued: it is lost, and its call fails. Any thread may call. */
    @Override
    boolean returnToQueue(Attempt attempt) {
        if (state.compareAndSet(attempt, Phase.QUEUED)) {
            return true;
        }
        if (state() instanceof Accepted accepted
                && accepted.attempt == attempt
                && state.compareAndSet(accepted, Phase.ABANDONED)) {
            result.completeExceptionally(new KvException.Failed(KvError.LEADER_CHANGED));
        }
        return false;
    }

    @Override
    boolean isAnsweredWhenAccepted() {
        return caller.accepted != null;
    }

    @Override
    void acceptInQueue(long term) {
        accept(Phase.QUEUED, new Accepted(new Attempt(term), true));
    }

    @Override
    void accept(Attempt attempt) {
        accept(attempt, new Accepted(attempt, false));
    }

    private void accept(State from, Accepted to) {
        CompletableFuture<Void> accepted = caller.accepted;
        if (accepted != null && state.compareAndSet(from, to)) {
            caller.executor.execute(() -> accepted.complete(null));
        }
    }

    @Override
    boolean refuse(KvError why) {
        if (state.compareAndSet(Phase.QUEUED, Phase.REFUSED)) {
            caller.executor.execute(() -> result.completeExceptionally(new KvException.Failed(why)));
        }
        return !isAccepted();
    }

    @Override
    boolean leavesWithoutLeader() {
        return result.isDone();
    }

    boolean isQueued() {
        return state() == Phase.QUEUED;
    }

    /** Whether the caller has been notified that the leader has the command. */
    boolean isAccepted() {
        return state() instanceof Accepted;
    }

    /** The attempt whose outcome is not known yet; null if there is none. */
    @Nullable
    Attempt attempt() {
        State now = state();
        return now instanceof Accepted accepted ? accepted.attempt : now instanceof Attempt attempt ? attempt : null;
    }

    /** Gives up on the current attempt, whose result this node may have missed. Returns false if there is none. */
    boolean abandon() {
        State now = state();
        return (now instanceof Attempt || now instanceof Accepted) && state.compareAndSet(now, Phase.ABANDONED);
    }

    /**
     * Ends the call without a result. The call fails definitely if the command is still in the queue. Otherwise its
     * outcome is unknown.
     */
    void end(KvError ifQueued, KvError ifSent) {
        boolean unsent = state.compareAndSet(Phase.QUEUED, Phase.REFUSED) || state() == Phase.REFUSED;
        result.completeExceptionally(unsent ? new KvException.Failed(ifQueued) : new KvException.Unknown(ifSent));
    }

    sealed interface State {}

    private enum Phase implements State {
        QUEUED,
        /** The command left the queue unsent, so it will never be executed. */
        REFUSED,
        /** This node gave up on the command after it was sent or accepted. */
        ABANDONED
    }

    /**
     * The caller was notified that the leader has the command.
     *
     * @param inQueue whether this node is that leader and still has the command in its queue
     */
    private record Accepted(Attempt attempt, boolean inQueue) implements State {}

    /** One attempt to hand commands to the leader of a given term. Attempts are compared by identity. */
    static final class Attempt implements State {
        final long term;

        /**
         * Whether the connection broke before the leader answered: the command may be committed, or may never have
         * arrived. Set by the thread that notices the break, read by the clock thread.
         */
        volatile boolean cutOff;

        Attempt(long term) {
            this.term = term;
        }
    }
}
