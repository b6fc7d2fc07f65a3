package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.node.serve.propose.PendingCall.Attempt;
import io.lockstep.proto.forward.ForwardId;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.log.CommandBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The commands that are sent together, either in one log entry or in one request from a follower to the leader.
 *
 * <p>The commands keep the order that they had in the queue. The order matters because an {@code ack=accepted} caller
 * may send a second write as soon as the leader has received its first write. A batch can also be empty: a new leader
 * appends an empty batch to announce its term, which also raises the cluster's feature level to the floor.
 */
final class ProposalBatch {
    /** First byte of every log entry; {@code CommandBatch} follows. */
    static final byte ENTRY_FORMAT = 1;

    final Attempt attempt;
    private final long sentNanos;
    private final List<Proposal> proposals = new ArrayList<>();
    private int bytes;
    private long windowBytes;
    private int featureLevel;
    private long timeMillis;

    /**
     * The data that {@link SendQueue} needs when it is notified that a batch is no longer in flight. The queue may
     * process that notification much later. If the notification referred to the batch itself, the results of the
     * batch's commands would stay in memory until then.
     *
     * @param windowBytes the bytes in flight just after this batch was sent
     */
    record InFlight(long term, int bytes, long windowBytes, long sentNanos, boolean announcesTerm) {}

    ProposalBatch(Attempt attempt, long sentNanos) {
        this.attempt = attempt;
        this.sentNanos = sentNanos;
    }

    void add(Proposal proposal) {
        proposals.add(proposal);
        bytes += proposal.bytes;
        featureLevel = Math.max(featureLevel, proposal.featureLevel);
    }

    List<Proposal> proposals() {
        return proposals;
    }

    /** Counts this batch as in flight. */
    void enter(SendWindow window) {
        windowBytes = window.sent(bytes);
    }

    InFlight inFlight() {
        return new InFlight(attempt.term, bytes, windowBytes, sentNanos, isEmpty());
    }

    boolean isEmpty() {
        return proposals.isEmpty();
    }

    /** Whether a caller still waits for the outcome of this attempt. */
    boolean isAwaited() {
        return proposals.stream()
                .anyMatch(proposal ->
                        proposal instanceof PendingCall call && !call.hasEnded() && call.attempt() == attempt);
    }

    /** Sets the leader's wall clock time for the log entry, and the feature level that the entry has at least. */
    void stamp(long millis, int minimumLevel) {
        timeMillis = millis;
        featureLevel = Math.max(featureLevel, minimumLevel);
    }

    /** Writes the feature level and the time last, so that they override any level that came with forwarded commands. */
    ByteBuffer toEntry() {
        byte[] tail = CommandBatch.newBuilder()
                .setFeatureLevel(featureLevel)
                .setTimeMillis(timeMillis)
                .build()
                .toByteArray();
        return write(ByteBuffer.allocate(1 + bytes + tail.length).put(ENTRY_FORMAT))
                .put(tail)
                .flip();
    }

    ByteString toForwardRequest(ForwardId id, Duration timeout) {
        return ForwardRequest.newBuilder()
                .setId(id)
                .setTerm(attempt.term)
                .setFeatureLevel(featureLevel)
                .setCommands(UnsafeByteOperations.unsafeWrap(
                        write(ByteBuffer.allocate(bytes)).flip()))
                .setPatienceMillis((int) Math.min(timeout.toMillis(), Integer.MAX_VALUE))
                .setAnswerWhenTaken(proposals.get(0).isAnsweredWhenAccepted())
                .build()
                .toByteString();
    }

    private ByteBuffer write(ByteBuffer to) {
        proposals.forEach(proposal -> proposal.writeTo(to));
        return to;
    }

    /** The time from sending this batch to the latest deadline of its commands; at least 1 ms. */
    Duration timeout() {
        long longestNanos = proposals.stream()
                .mapToLong(proposal -> proposal.deadlineNanos - sentNanos)
                .max()
                .orElse(0);
        return Duration.ofNanos(Math.max(longestNanos, TimeUnit.MILLISECONDS.toNanos(1)));
    }

    /** Acknowledges the {@code ack=accepted} commands of this batch, now that the leader has them. */
    void accept() {
        proposals.stream().filter(Proposal::isAnsweredWhenAccepted).forEach(proposal -> proposal.accept(attempt));
    }

    void answerFollowers(ByteString response) {
        for (Proposal proposal : proposals) {
            if (proposal instanceof ForwardedCommands forwarded) {
                forwarded.response.complete(response);
            }
        }
    }
}
