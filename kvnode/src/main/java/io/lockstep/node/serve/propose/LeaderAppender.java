package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.forward.ForwardRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The leader's side of the write path: accepts commands from followers and appends batches to the local log. */
final class LeaderAppender {
    private final ReplicatedLog replication;
    private final ProposalSender sender;
    private final long maxForwardedBytes;

    /**
     * The size of the forwarded commands that are still unanswered. Peer port threads add to it, and the thread that
     * answers subtracts.
     */
    private final AtomicLong forwardedBytes = new AtomicLong();

    LeaderAppender(ReplicatedLog replication, ProposalSender sender, long maxForwardedBytes) {
        this.replication = replication;
        this.sender = sender;
        this.maxForwardedBytes = maxForwardedBytes;
    }

    /** Queues a follower's commands, or refuses them if too many bytes are waiting. Any thread may call. */
    CompletableFuture<ByteString> onForwarded(ForwardRequest request) {
        int bytes = request.getCommands().size();
        if (forwardedBytes.addAndGet(bytes) > maxForwardedBytes) {
            forwardedBytes.addAndGet(-bytes);
            return CompletableFuture.completedFuture(
                    ForwardedCommands.encode(new KvException.Failed(KvError.TOO_MANY_REQUESTS)));
        }
        ForwardedCommands commands = new ForwardedCommands(request, System.nanoTime());
        var unused = commands.answer.whenComplete((answer, failure) -> forwardedBytes.addAndGet(-bytes));
        sender.add(commands);
        return commands.answer;
    }

    /** Appends the batch, on the sender thread. The outcome is reported at once or later on a Raft thread. */
    void append(ProposalBatch batch) {
        ProposalBatch.InFlight entry = batch.inFlight();
        replication.propose(batch.toEntry(), batch.attempt.term, new ReplicatedLog.Outcome() {
            @Override
            public void committed() {
                long nowNanos = System.nanoTime();
                sender.submitLazily(queue -> queue.committed(entry, nowNanos));
                batch.answerFollowers(ForwardedCommands.COMMITTED);
            }

            @Override
            public void failed(KvException failure) {
                long nowNanos = System.nanoTime();
                sender.submit(queue -> queue.failed(batch, failure, nowNanos));
                batch.answerFollowers(ForwardedCommands.encode(failure));
            }
        });
    }
}
