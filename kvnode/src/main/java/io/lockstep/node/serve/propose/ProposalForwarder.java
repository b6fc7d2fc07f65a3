package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.forward.ForwardResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The follower's side of the write path: forwards this node's commands to the leader over the peer port. */
final class ProposalForwarder {
    private final ReplicatedLog replication;
    private final ProposalSender sender;

    ProposalForwarder(ReplicatedLog replication, ProposalSender sender) {
        this.replication = replication;
        this.sender = sender;
    }

    /** Runs on the sender thread. */
    void forward(long leaderId, ProposalBatch batch) {
        Duration timeout = batch.timeout();
        var unused = replication
                .forward(leaderId, batch.toForwardRequest(timeout), timeout)
                .whenComplete((answer, failure) -> ended(batch, answer, failure));
    }

    /** Passes the outcome of a forwarded batch to the send queue. Runs on a peer port thread. */
    private void ended(ProposalBatch batch, ByteString bytes, @Nullable Throwable failure) {
        long nowNanos = System.nanoTime();
        if (failure != null) {
            KvException why = failure instanceof KvException known ? known : new KvException.Unknown(KvError.TIMEOUT);
            if (why.error() == KvError.TIMEOUT_CONNECTION_LOST) {
                batch.attempt.cutOff = true;
            }
            sender.submit(queue -> queue.failed(batch, why, nowNanos));
            return;
        }
        ProposalBatch.InFlight request = batch.inFlight();
        ForwardResponse answer = parse(bytes);
        switch (answer.getOutcome()) {
            case COMMITTED -> sender.submitLazily(queue -> queue.committed(request, nowNanos));
            case FAILED ->
                sender.submit(queue -> queue.failed(batch, new KvException.Failed(errorIn(answer)), nowNanos));
            case TAKEN -> {
                batch.accept();
                sender.submitLazily(queue -> queue.leftOpen(request, nowNanos));
            }
            case UNKNOWN, UNRECOGNIZED -> sender.submitLazily(queue -> queue.leftOpen(request, nowNanos));
        }
    }

    private static KvError errorIn(ForwardResponse answer) {
        return answer.getError().equals(KvError.TOO_MANY_REQUESTS.name())
                ? KvError.TOO_MANY_REQUESTS
                : KvError.NO_LEADER;
    }

    private static ForwardResponse parse(ByteString answer) {
        try {
            return ForwardResponse.parseFrom(answer);
        } catch (InvalidProtocolBufferException e) {
            return ForwardResponse.getDefaultInstance(); // the default outcome is UNKNOWN
        }
    }
}
