package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.serve.propose.PendingCall.Caller;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.Origin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls a {@link SendQueue} as the sender does, on simulated time. */
final class QueueDriver {
    static final long HERE = 1;

    final SendQueue queue;
    long nowNanos = TimeUnit.DAYS.toNanos(1);
    RaftLeadership leader = new RaftLeadership(HERE, 1, true);
    private ClusterFeatureLevel level = new ClusterFeatureLevel(1, List.of());
    private final Deque<ProposalBatch> inFlight = new ArrayDeque<>();
    private long counter;

    QueueDriver(ProposerLimits.Sending limits) {
        queue = new SendQueue(limits, nowNanos);
    }

    static ProposerLimits.Sending limits(Duration maxQueueWait, int maxEntriesInFlight) {
        return new ProposerLimits.Sending(1 << 20, maxQueueWait, 512 << 10, maxEntriesInFlight);
    }

    void pass(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void leads(long member, long term) {
        leader = new RaftLeadership(member, term, member == HERE);
    }

    void level(ClusterFeatureLevel known) {
        level = known;
    }

    PendingCall put() {
        return put(30_000, 0, false);
    }

    PendingCall putAccepted() {
        return put(30_000, 0, true);
    }

    PendingCall put(long timeMillis, int valueBytes, boolean accepted) {
        counter++;
        Caller caller = new Caller(
                Runnable::run,
                nowNanos,
                nowNanos + TimeUnit.MILLISECONDS.toNanos(timeMillis),
                accepted ? new CompletableFuture<>() : null);
        PendingCall call = new PendingCall(counter, encode(counter, valueBytes), 1, caller);
        queue.add(call);
        return call;
    }

    ForwardedCommands forwarded(ForwardRequest.Builder request, long itsCounter) {
        ForwardedCommands commands = new ForwardedCommands(
                request.setCommands(ByteString.copyFrom(encode(itsCounter, 0))).build(), nowNanos);
        queue.add(commands);
        return commands;
    }

    private static byte[] encode(long counter, int valueBytes) {
        PutRequest put = PutRequest.newBuilder()
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
        Command command = Command.newBuilder()
                .setOrigin(Origin.newBuilder().setCounter(counter))
                .setPut(put)
                .build();
        return CommandBatch.newBuilder().addCommands(command).build().toByteArray();
    }

    List<ProposalBatch> next() {
        return queue.next(leader, level, nowNanos);
    }

    /** Hands over what the queue wants to send now; returns the commands of each entry or request. */
    List<List<Long>> send() {
        List<ProposalBatch> batches = next();
        inFlight.addAll(batches);
        if (leader.self()) {
            batches.forEach(ProposalBatch::accept);
        }
        return batches.stream().map(QueueDriver::commands).toList();
    }

    /** The oldest entry in flight is committed. */
    void commit() {
        ProposalBatch batch = inFlight.remove();
        queue.committed(batch.inFlight(), nowNanos);
        batch.answerFollowers(ForwardedCommands.COMMITTED);
    }

    /** The oldest one certainly was not appended. */
    void refuse(KvError why) {
        queue.failed(inFlight.remove(), new KvException.Failed(why), nowNanos);
    }

    /** The counters of the commands in the batch's entry, in order. */
    static List<Long> commands(ProposalBatch batch) {
        ByteBuffer entry = batch.toEntry();
        try {
            if (entry.get() != ProposalBatch.ENTRY_FORMAT) {
                throw new IllegalStateException("entry of an unknown format");
            }
            return CommandBatch.parseFrom(entry).getCommandsList().stream()
                    .map(command -> command.getOrigin().getCounter())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
