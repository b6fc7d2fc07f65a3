package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.forward.ForwardId;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.forward.ForwardResponse;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of the write path. It forwards this node's commands to the leader over the peer port.
 *
 * <p><b>Problem.</b> If the connection breaks before the response arrives, the follower does not know whether its
 * request was appended, was lost, or is still in transit. A new term would resolve this, but no new term begins while
 * the leader is alive. The calls would then wait until their deadlines.
 *
 * <p><b>Rule.</b> Each request has a unique {@link ForwardId}, and is sent only once. After a connection breaks, the
 * follower queries the leader for the outcome of the request. The follower requeues the commands only if the leader
 * responds with FAILED.
 *
 * <p><b>Why no command is executed twice.</b>
 *
 * <ol>
 *   <li>Only the leader of the request's term can append the request. That leader is a single process, because a member
 *       that has restarted needs a new term to become the leader. Any other process responds to the query with UNKNOWN.
 *   <li>The leader records each request in its {@link ForwardOutcomeTable} before it queues the request. If the table
 *       contains the request, the query receives the same response as the request itself. That response is FAILED only
 *       if the request will never be appended.
 *   <li>If the table does not contain the request, the leader records the request as cancelled before it responds with
 *       FAILED. It refuses the request if it arrives later. If the table may have evicted the request, the leader
 *       responds with UNKNOWN instead.
 *   <li>If the query itself fails, the follower has learned nothing about the request, and requeues nothing.
 *   <li>The start of a later term and a FAILED response may both try to requeue the same command at the same time.
 *       {@link PendingCall} lets only one of them succeed.
 * </ol>
 */
final class ProposalForwarder {
    private static final long QUERY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final long bootId;
    private final ReplicatedLog replication;
    private final ProposalSender sender;

    /** Sender thread only. */
    private long requests;

    private record Sent(long leaderId, ForwardId id, ProposalBatch batch) {}

    ProposalForwarder(long bootId, ReplicatedLog replication, ProposalSender sender) {
        this.bootId = bootId;
        this.replication = replication;
        this.sender = sender;
    }

    /** Runs on the sender thread. */
    void forward(long leaderId, ProposalBatch batch) {
        Duration timeout = batch.timeout();
        Sent sent = new Sent(
                leaderId,
                ForwardId.newBuilder().setBootId(bootId).setNumber(++requests).build(),
                batch);
        replication
                .forward(leaderId, batch.toForwardRequest(sent.id, timeout), timeout)
                .whenComplete((response, failure) -> ended(sent, response, failure));
    }

    /** Passes the outcome of a forwarded batch to the send queue. Runs on a peer port thread. */
    private void ended(Sent sent, ByteString bytes, @Nullable Throwable failure) {
        ProposalBatch batch = sent.batch;
        long nowNanos = System.nanoTime();
        if (failure != null) {
            KvException why = failure instanceof KvException known ? known : new KvException.Unknown(KvError.TIMEOUT);
            if (isConnectionLost(why)) {
                batch.attempt.cutOff = true;
            }
            sender.submit(queue -> queue.failed(batch, why, nowNanos));
            if (why instanceof KvException.Unknown && isConnectionLost(why)) {
                querySoon(sent);
            }
            return;
        }
        ProposalBatch.InFlight request = batch.inFlight();
        ForwardResponse response = parse(bytes);
        switch (response.getOutcome()) {
            case COMMITTED -> sender.submitLazily(queue -> queue.committed(request, nowNanos));
            case FAILED ->
                sender.submit(queue -> queue.failed(batch, new KvException.Failed(errorIn(response)), nowNanos));
            case TAKEN -> {
                batch.accept();
                sender.submitLazily(queue -> queue.leftOpen(request, nowNanos));
            }
            case UNKNOWN, UNRECOGNIZED -> sender.submitLazily(queue -> queue.leftOpen(request, nowNanos));
        }
    }

    private void querySoon(Sent sent) {
        sender.schedule(() -> query(sent), QUERY_PAUSE_NANOS);
    }

    /** Repeats until the leader answers, or no call waits for this attempt. */
    private void query(Sent sent) {
        ProposalBatch batch = sent.batch;
        if (!batch.isAwaited()) {
            return;
        }
        ByteString query = ForwardRequest.newBuilder()
                .setId(sent.id)
                .setTerm(batch.attempt.term)
                .build()
                .toByteString();
        replication.queryOutcome(sent.leaderId, query, batch.timeout()).whenComplete((response, failure) -> {
            if (failure == null) {
                onQueryAnswered(batch, parse(response));
            } else if (isConnectionLost(failure)) {
                querySoon(sent);
            }
        });
    }

    private void onQueryAnswered(ProposalBatch batch, ForwardResponse response) {
        switch (response.getOutcome()) {
            case FAILED ->
                sender.submit(
                        queue -> queue.resend(batch, new KvException.Failed(errorIn(response)), System.nanoTime()));
            case TAKEN -> batch.accept();
            case COMMITTED, UNKNOWN, UNRECOGNIZED -> {} // the log decides
        }
    }

    private static boolean isConnectionLost(Throwable failure) {
        return failure instanceof KvException known && known.error() == KvError.TIMEOUT_CONNECTION_LOST;
    }

    private static KvError errorIn(ForwardResponse response) {
        return response.getError().equals(KvError.TOO_MANY_REQUESTS.name())
                ? KvError.TOO_MANY_REQUESTS
                : KvError.NO_LEADER;
    }

    private static ForwardResponse parse(ByteString response) {
        try {
            return ForwardResponse.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            return ForwardResponse.getDefaultInstance(); // the default outcome is UNKNOWN
        }
    }
}
