package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.ProposalListener;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.forward.ForwardRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The leader's side of the write path: accepts commands from followers and appends batches to the local log. */
final class LeaderAppender {
    private final ReplicatedLog replication;
    private final ProposalSender sender;
    private final ForwardOutcomeTable outcomes = new ForwardOutcomeTable();
    /** The bytes of the forwarded commands that are still unanswered. Refused ones wait in their follower's queue. */
    private final Budget forwarded;

    LeaderAppender(ReplicatedLog replication, ProposalSender sender, Budget forwarded) {
        this.replication = replication;
        this.sender = sender;
        this.forwarded = forwarded;
    }

    /** Queues a follower's commands, or refuses them if too many bytes are waiting. Any thread may call. */
    CompletableFuture<ByteString> onForwarded(long followerId, ForwardRequest request) {
        Optional<ForwardOutcomeTable.Key> key = keyOf(followerId, request);
        ClientId follower = new ClientId("", "member " + Long.toHexString(followerId));
        Permit permit = forwarded.tryAcquire(follower, request.getCommands().size());
        if (permit == null) {
            forwarded.report(follower);
            return CompletableFuture.completedFuture(ForwardedCommands.encode(KvException.tooManyRequests()));
        }
        ForwardedCommands commands = new ForwardedCommands(request, System.nanoTime());
        commands.response.whenComplete((response, failure) -> permit.release());
        if (key.isEmpty() || outcomes.admit(key.get(), commands.response)) {
            sender.add(commands);
        } else {
            commands.response.complete(ForwardedCommands.CANCELLED);
        }
        return commands.response;
    }

    /** Answers a follower that has lost the response to a request. Any thread may call. */
    CompletableFuture<ByteString> onOutcomeQuery(long followerId, ForwardRequest query) {
        RaftLeadership leader = replication.leadership();
        return keyOf(followerId, query)
                .filter(key -> leader.self() && leader.term() == key.term())
                .map(outcomes::outcome)
                .orElseGet(ForwardOutcomeTable::unknown);
    }

    private static Optional<ForwardOutcomeTable.Key> keyOf(long followerId, ForwardRequest request) {
        return request.hasId()
                ? Optional.of(new ForwardOutcomeTable.Key(request.getTerm(), followerId, request.getId()))
                : Optional.empty();
    }

    /** Appends the batch, on the sender thread. The outcome is reported at once or later on a Raft thread. */
    void append(ProposalBatch batch) {
        ProposalBatch.InFlight entry = batch.inFlight();
        replication.propose(batch.toEntry(), batch.attempt.term, new ProposalListener() {
            @Override
            public void committed() {
                long nowNanos = System.nanoTime();
                sender.submitLazily(queue -> queue.committed(entry, nowNanos));
                batch.answerFollowers(ForwardedCommands.COMMITTED);
            }

            @Override
            public void failed(KvException.Failed why) {
                onFailure(why);
            }

            @Override
            public void unknown(KvException.Unknown why) {
                onFailure(why);
            }

            private void onFailure(KvException failure) {
                long nowNanos = System.nanoTime();
                sender.submit(queue -> queue.failed(batch, failure, nowNanos));
                batch.answerFollowers(ForwardedCommands.encode(failure));
            }
        });
    }
}
