package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.serve.propose.PendingCall.Attempt;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.forward.ForwardResponse;
import io.lockstep.proto.forward.ForwardResponse.Outcome;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The commands that a follower has forwarded to this leader in one request. The leader's response contains only the
 * outcome of the log entry, such as whether it was committed, and not the results of the commands. The follower's
 * clients receive their results once the follower has applied that entry itself.
 */
final class ForwardedCommands extends Proposal {
    private static final ByteString ACCEPTED = encode(Outcome.TAKEN);
    static final ByteString COMMITTED = encode(Outcome.COMMITTED);
    static final ByteString UNKNOWN = encode(Outcome.UNKNOWN);
    static final ByteString CANCELLED = encode(new KvException.Failed(KvError.TIMEOUT_CONNECTION_LOST));

    final CompletableFuture<ByteString> response = new CompletableFuture<>();
    private final ForwardRequest request;

    ForwardedCommands(ForwardRequest request, long arrivedNanos) {
        super(
                request.getCommands().size(),
                request.getFeatureLevel(),
                arrivedNanos,
                arrivedNanos + TimeUnit.MILLISECONDS.toNanos(request.getPatienceMillis()));
        this.request = request;
    }

    private static ByteString encode(Outcome outcome) {
        return ForwardResponse.newBuilder().setOutcome(outcome).build().toByteString();
    }

    static ByteString encode(KvException failure) {
        return ForwardResponse.newBuilder()
                .setOutcome(failure instanceof KvException.Failed ? Outcome.FAILED : Outcome.UNKNOWN)
                .setError(failure.error().name())
                .build()
                .toByteString();
    }

    /** Refuses the commands unless this node leads in the term they are bound to. They are never forwarded twice. */
    @Override
    boolean begin(Attempt attempt, RaftLeadership leader) {
        boolean leads = leader.self() && leader.term() == request.getTerm();
        if (!leads) {
            refuse(KvError.LEADER_CHANGED);
        }
        return leads;
    }

    /** Always false: the follower is notified of the failure and resends the commands itself. */
    @Override
    boolean returnToQueue(Attempt attempt) {
        return false;
    }

    @Override
    boolean refuse(KvError why) {
        return response.complete(encode(new KvException.Failed(why)));
    }

    /** Accepted commands stay queued: if a leadership transfer fails, this node keeps leading in the same term. */
    @Override
    boolean leavesWithoutLeader() {
        return refuse(KvError.NO_LEADER);
    }

    @Override
    void writeTo(ByteBuffer entry) {
        request.getCommands().copyTo(entry);
    }

    @Override
    boolean isAnsweredWhenAccepted() {
        return request.getAnswerWhenTaken();
    }

    @Override
    void acceptInQueue(long term) {
        if (request.getTerm() == term) {
            response.complete(ACCEPTED);
        }
    }

    @Override
    void accept(Attempt attempt) {
        response.complete(ACCEPTED);
    }
}
