package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.propose.PendingCall.Attempt;
import io.lockstep.node.serve.propose.PendingCall.Caller;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.Origin;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * The entry point of the write path. The proposer tags each command with a unique <em>origin</em>, by which it later
 * finds the call that the result belongs to. Once {@link WriteAdmission} admits the command, the proposer passes it to
 * the {@link ProposalSender}. The call then waits, without blocking a thread, until this node has applied the command
 * and its effect is visible to reads.
 *
 * <p>Any thread may call this class. Results arrive on the apply thread, which hands them to the callers' executors.
 * All results of a batch that go to the same executor are delivered in one task.
 */
public final class Proposer implements AutoCloseable {
    private final Origin origin;
    private final ProposerLimits limits;
    private final ReplicatedLog replication;
    private final FeatureLevelGate levels;
    private final Supplier<Executor> callerExecutor;
    private final ProposalSender sender;
    private final PendingCalls calls;

    private final AdaptivePendingLimit limit;
    private final AdmissionControl control;
    private final WriteAdmission admission;
    private final AtomicLong counters = new AtomicLong();
    /** The counters, indexed by the ordinal of {@link Total}. */
    private final LongAdder[] totals = new LongAdder[Total.values().length];

    /** Written by the apply thread, read by the node's clock. */
    private volatile AdaptivePendingLimit.Results results = AdaptivePendingLimit.Results.NONE;

    /** Used only by the apply thread. */
    private long appliedTerm;

    /** Written by {@link #close}, read by callers. */
    private volatile boolean closed;

    /** The kinds of writes that are counted from the start of the node. */
    public enum Total {
        ADMITTED,
        /** Writes that were refused with {@code TOO_MANY_REQUESTS} instead of being admitted. */
        REFUSED,
        /** Writes that were admitted but ended without a result. */
        FAILED,
        /** Writes that were acknowledged as accepted but certainly not executed. */
        ACCEPTED_LOST,
        /** Writes that were acknowledged as accepted but rejected when they were applied. */
        ACCEPTED_REJECTED,
        /** Writes that were acknowledged as accepted, and whose outcome this node never learned. */
        ACCEPTED_UNKNOWN
    }

    /** @param callerExecutor called on the proposing thread; returns the executor on which to notify that caller */
    public Proposer(
            long memberId,
            long bootId,
            ProposerLimits limits,
            ReplicatedLog replication,
            FeatureLevelGate levels,
            Supplier<Executor> callerExecutor,
            AdmissionControl control) {
        this.origin =
                Origin.newBuilder().setMemberId(memberId).setBootId(bootId).build();
        this.limits = limits;
        this.replication = replication;
        this.levels = levels;
        this.callerExecutor = callerExecutor;
        this.sender = new ProposalSender(bootId, limits.sending(), replication, levels, control);
        this.calls = new PendingCalls(limits, System.nanoTime());
        this.limit = new AdaptivePendingLimit(limits.admission().maxCalls(), System.nanoTime());
        this.control = control;
        this.admission = new WriteAdmission(limits.admission(), limit.limit(), control);
        Arrays.setAll(totals, total -> new LongAdder());
    }

    /** See {@link ReplicatedLog#wallMillis}. */
    public long wallMillis() {
        return replication.wallMillis();
    }

    /**
     * Starts sending commands, including those that were queued before this call.
     *
     * @param senderThread a single thread, which sends all commands; no task here blocks it
     */
    public void start(ScheduledExecutorService senderThread) {
        sender.start(senderThread);
    }

    /**
     * Proposes a command and waits, without a thread, until it is applied on this node.
     *
     * @param command the command, whose origin this method sets
     * @param deadlineNanos on the clock of {@link System#nanoTime}
     * @return the result, rejections included; fails with {@link KvException.Failed} if the command certainly did not
     *     happen, with {@link KvException.Unknown} if that can't be known
     */
    public CompletableFuture<CommandResult> propose(Command.Builder command, ClientId client, long deadlineNanos) {
        return propose(command, client, deadlineNanos, 0);
    }

    /**
     * Proposes a command that may take long to apply. Once it is sent, the time that this node spends on long commands
     * postpones the deadline, by at most {@code maxExtensionNanos}.
     */
    public CompletableFuture<CommandResult> propose(
            Command.Builder command, ClientId client, long deadlineNanos, long maxExtensionNanos) {
        return submit(
                command,
                client,
                new Caller(callerExecutor.get(), System.nanoTime(), deadlineNanos, maxExtensionNanos, null));
    }

    /** Proposes a command of the node itself, which does not wait behind those of clients for admission. */
    public CompletableFuture<CommandResult> propose(Command.Builder command, long deadlineNanos) {
        return propose(command, ClientId.NODE, deadlineNanos);
    }

    /**
     * Proposes a command and completes as soon as the leader has it. The command may still be lost or rejected, which
     * shows only in the metrics.
     *
     * @return fails as {@link #propose} does, if it fails before the leader has the command
     */
    public CompletableFuture<Void> proposeAccepted(Command.Builder command, ClientId client, long deadlineNanos) {
        CompletableFuture<Void> accepted = new CompletableFuture<>();
        Caller caller = new Caller(callerExecutor.get(), System.nanoTime(), deadlineNanos, accepted);
        submit(command, client, caller).whenComplete((result, failure) -> {
            if (failure == null) {
                accepted.complete(null);
                if (result.rejection() != null) {
                    add(Total.ACCEPTED_REJECTED);
                }
            } else if (!accepted.completeExceptionally(failure)) {
                add(failure instanceof KvException.Failed ? Total.ACCEPTED_LOST : Total.ACCEPTED_UNKNOWN);
            }
        });
        return accepted;
    }

    private CompletableFuture<CommandResult> submit(Command.Builder command, ClientId client, Caller caller) {
        int featureLevel = levels.neededBy(command);
        if (!levels.cluster().allows(featureLevel)) {
            return CompletableFuture.failedFuture(new KvException.Failed(
                    KvError.NOT_ALL_UPDATED, levels.cluster().missing(featureLevel)));
        }
        long counter = counters.incrementAndGet();
        // Encode a batch of one command: concatenating these gives a valid larger batch.
        byte[] encoded = CommandBatch.newBuilder()
                .addCommands(command.setOrigin(origin.toBuilder().setCounter(counter)))
                .build()
                .toByteArray();
        PendingCall call = new PendingCall(counter, encoded, featureLevel, caller);
        call.renewsLeases = command.hasRenewLeases();
        calls.add(call);
        call.result.whenComplete((result, failure) -> {
            if (failure != null) {
                onFailed(call, client, failure);
            }
        });
        Permit permit = admission.tryAdmit(command, client, call.bytes);
        if (permit == null) {
            sendWhenAdmitted(call, admission.await(command, client, call));
        } else {
            send(call, permit, call.arrivedNanos);
        }
        if (closed) {
            call.end(KvError.STOPPED, KvError.STOPPED);
        }
        return call.result;
    }

    private void sendWhenAdmitted(PendingCall call, CompletableFuture<Permit> turn) {
        turn.whenComplete((permit, refusal) -> {
            if (refusal == null) {
                send(call, permit, System.nanoTime());
            } else if (!turn.isCancelled()) {
                add(Total.REFUSED);
                call.refuse(KvError.TOO_MANY_REQUESTS);
            }
        });
        call.result.whenComplete((result, failure) -> turn.cancel(false));
    }

    private void send(PendingCall call, Permit permit, long nowNanos) {
        call.admit(permit, nowNanos);
        if (call.result.isDone()) {
            permit.release(); // the thread that ended the call may have seen no permit
        } else {
            add(Total.ADMITTED);
            sender.add(call);
        }
    }

    private void onFailed(PendingCall call, ClientId client, Throwable failure) {
        if (call.wasAdmitted()) {
            add(Total.FAILED);
            if (failure instanceof KvException known && known.error() == KvError.TOO_MANY_REQUESTS) {
                control.report("log_queue", client);
            }
        }
        if (call.attempt() == null) {
            calls.remove(call);
        }
    }

    /** Handles commands from a follower that believes this node is the leader. Any thread may call. */
    public CompletableFuture<ByteString> onForwarded(long followerId, ByteString payload) {
        try {
            ForwardRequest request = ForwardRequest.parseFrom(payload);
            return closed
                    ? CompletableFuture.completedFuture(
                            ForwardedCommands.encode(new KvException.Failed(KvError.STOPPED)))
                    : sender.appender.onForwarded(followerId, request);
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Tells a follower the outcome of its request: see {@link ProposalForwarder}. Any thread may call. */
    public CompletableFuture<ByteString> onOutcomeQuery(long followerId, ByteString payload) {
        try {
            return sender.appender.onOutcomeQuery(followerId, ForwardRequest.parseFrom(payload));
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Delivers the results of a batch, then resends the commands that can no longer be committed in their older term.
     * Resending is safe only in this order, and only if no batch is skipped. The apply thread calls this once the batch
     * is visible.
     *
     * @param term the term of the batch's last entry
     */
    public void onApplied(List<CommandResult> applied, long term) {
        Map<Executor, Queue<Runnable>> responses = new HashMap<>();
        long nowNanos = System.nanoTime();
        int count = 0;
        long waitedNanos = 0;
        for (CommandResult result : applied) {
            PendingCall call = calls.take(result.counter());
            if (call == null) {
                result.delivered().run();
            } else {
                int weight = (int) admission.weight(call.bytes);
                count += weight;
                waitedNanos += weight * (nowNanos - call.admittedNanos);
                responses
                        .computeIfAbsent(call.caller.executor(), executor -> new ArrayDeque<>())
                        .add(() -> answer(call, result));
            }
        }
        if (count > 0) {
            results = results.plus(count, waitedNanos);
            responses.forEach((executor, group) -> executor.execute(() -> drain(group)));
        }
        if (term > appliedTerm) {
            appliedTerm = term;
            resendOlderThan(term);
        }
    }

    /**
     * Runs the tasks that deliver the results. Each task is dropped as soon as it has run, because the memory of its
     * result is counted as free from then on.
     */
    private static void drain(Queue<Runnable> responses) {
        while (!responses.isEmpty()) {
            responses.remove().run();
        }
    }

    private void resendOlderThan(long term) {
        for (PendingCall call : calls.all()) {
            Attempt attempt = call.attempt();
            if (attempt != null && attempt.term < term) {
                if (call.result.isDone()) {
                    calls.remove(call);
                } else if (call.returnToQueue(attempt)) {
                    sender.add(call);
                }
            }
        }
    }

    private static void answer(PendingCall call, CommandResult result) {
        try {
            call.releasePermit();
            call.result.complete(result);
        } finally {
            result.delivered().run();
        }
    }

    /**
     * Ends all calls in flight as unknown, because a snapshot has replaced the state: it may include their commands,
     * but it carries no results. Runs on the apply thread.
     */
    public void onStateReplaced() {
        for (PendingCall call : calls.all()) {
            // Abandon the call right away, so that a command that the snapshot may include is never resent.
            if (call.abandon()) {
                call.caller
                        .executor()
                        .execute(() ->
                                call.result.completeExceptionally(new KvException.Unknown(KvError.LEADER_CHANGED)));
            }
        }
    }

    /** Wakes the sender after a leader was found or lost. Any thread may call. */
    public void onLeadershipChanged() {
        sender.wake();
    }

    /**
     * Appends an empty entry after a Raft configuration change. Configuration entries do not advance the applied index,
     * so reads would otherwise wait until the next write. Any thread may call.
     */
    public void onMembersChanged() {
        sender.submit(SendQueue::announceAgain);
    }

    /** Adjusts the pending limit and ends overdue calls. The clock thread calls this on every tick. */
    public void onTick(long nowNanos) {
        limit.onTerm(replication.leadership().term());
        limit.onTick(results, admission.delayed(), sender.delayNanos(), nowNanos);
        boolean leaderKnown = replication.leadership().leaderId() != 0;
        calls.onTick(leaderKnown, replication.isInLongCommand(), nowNanos);
        // Waiting for a leader is no sign of overload, and must end with "no leader".
        admission.update(new WriteAdmission.Load(
                leaderKnown ? limit.limit() : limits.admission().maxCalls(),
                calls.cutOffWeight(admission::weight),
                sender.delayNanos(),
                replication.applyLag() > limits.admission().maxApplyLagEntries()));
    }

    /** The number of calls whose commands have no result yet. */
    public int pendingCalls() {
        return calls.size();
    }

    /** The current limit on the number of admitted calls. */
    public int pendingLimit() {
        return limit.limit();
    }

    public long total(Total total) {
        return totals[total.ordinal()].sum();
    }

    private void add(Total total) {
        totals[total.ordinal()].increment();
    }

    /**
     * Ends every open call. A call fails definitely if its command is still in the queue, and has an unknown outcome if
     * its command was sent.
     */
    @Override
    public void close() {
        closed = true;
        calls.all().forEach(call -> call.end(KvError.STOPPED, KvError.STOPPED));
    }
}
