package io.lockstep.node.serve.propose;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.serve.propose.PendingCall.Attempt;
import io.lockstep.node.serve.propose.ProposalBatch.InFlight;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queues commands before they enter the log. It decides when commands are sent, packs them into log entries, and
 * refuses commands that cannot be committed before their deadlines.
 *
 * <p>Using one entry per command would cost one fsync per command. Under load, commands therefore accumulate here while
 * the {@link SendWindow} allows no further entry in flight, and then share the next entry. On an idle node, a command
 * is sent at once.
 *
 * <p>This class starts no threads, reads no clock and does no I/O. The {@link ProposalSender} passes in the time, and
 * reports the outcome of each batch.
 */
final class SendQueue {
    /** How long sending pauses after a batch is refused, and how often the sender rechecks a non-empty queue. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The value of {@link #missingBytes} when no number of new commands would allow sending. */
    static final long NEVER = Long.MAX_VALUE;

    /**
     * An {@code ack=accepted} write is acknowledged after at most this time in the leader's queue, even if it is not in
     * the log yet. It is safer in the log, where it survives a transfer of leadership.
     */
    static final long ACCEPTED_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * Only commands within this many bytes of the head of the queue are acknowledged while still queued. Callers
     * further back keep waiting, which provides backpressure.
     */
    static final long MAX_ACCEPTED_BYTES = 256 << 10;

    private final ProposerLimits.Sending limits;
    private final ArrayDeque<Proposal> queue = new ArrayDeque<>();
    private long queuedBytes;
    private long missingBytes;
    private boolean isShortOfCpu;

    /** The send window of {@link #term}. Each term gets a new one: older entries may never be answered, and the new leader may be faster. */
    private SendWindow window;

    private long term;
    private long announcedTerm;
    private long pauseUntilNanos;
    private long sweptNanos;

    /** When the leader last became available. Time queued before that does not count towards {@code maxQueueWait}. */
    private long servedSinceNanos;

    SendQueue(ProposerLimits.Sending limits, long nowNanos) {
        this.limits = limits;
        this.window = new SendWindow(limits.maxEntriesInFlight(), nowNanos);
        this.pauseUntilNanos = nowNanos;
        this.sweptNanos = nowNanos;
        this.servedSinceNanos = nowNanos;
    }

    void setShortOfCpu(boolean isShort) {
        isShortOfCpu = isShort;
    }

    void add(Proposal proposal) {
        if (proposal.isUrgent()) {
            queue.addFirst(proposal);
        } else {
            queue.addLast(proposal);
        }
        queuedBytes += proposal.bytes;
    }

    /**
     * Returns the batches to send to this leader now. If there are none, {@link #missingBytes} says what to wait for.
     *
     * @param level the feature level that all members support
     */
    List<ProposalBatch> next(RaftLeadership leader, ClusterFeatureLevel level, long nowNanos) {
        boolean mustAnnounce = leader.self() && leader.term() != announcedTerm;
        if (queue.isEmpty() && !mustAnnounce) {
            return waitFor(0);
        }
        if (leader.leaderId() == 0) {
            servedSinceNanos = nowNanos;
            queue.removeIf(Proposal::leavesWithoutLeader);
            queuedBytes = queue.stream().mapToLong(proposal -> proposal.bytes).sum();
            return waitFor(NEVER);
        }
        if (pauseUntilNanos - nowNanos > 0) {
            return waitFor(NEVER);
        }
        if (leader.term() != term) {
            term = leader.term();
            servedSinceNanos = nowNanos;
            window = new SendWindow(limits.maxEntriesInFlight(), nowNanos);
        }
        if (mustAnnounce) {
            announcedTerm = term;
            return List.of(new ProposalBatch(new Attempt(term), nowNanos));
        }
        long opensFrom = isShortOfCpu ? window.opensFromIfShortOfCpu() : window.opensFrom();
        if (queuedBytes < opensFrom && (opensFrom == SendWindow.CLOSED || !hasLingered(nowNanos))) {
            refuseOverdue(nowNanos);
            if (leader.self()) {
                acceptHead(nowNanos);
            }
            return waitFor(opensFrom - queuedBytes);
        }
        List<ProposalBatch> batches = collect(leader, level, nowNanos);
        batches.forEach(batch -> batch.enter(window));
        return batches.isEmpty() ? waitFor(0) : batches;
    }

    private List<ProposalBatch> waitFor(long bytes) {
        missingBytes = bytes;
        return List.of();
    }

    /**
     * How many more bytes must be queued before a batch can be sent, unless one in flight finishes first; 0 if the
     * queue is empty.
     */
    long missingBytes() {
        return missingBytes;
    }

    /** See {@link SendWindow#delayNanos}. */
    long delayNanos() {
        return window.delayNanos();
    }

    /** Removes as many commands from the queue as fit into one entry. */
    private List<ProposalBatch> collect(RaftLeadership leader, ClusterFeatureLevel level, long nowNanos) {
        Attempt attempt = new Attempt(term);
        ProposalBatch batch = new ProposalBatch(attempt, nowNanos);
        // A remote leader answers each request once, for all of its commands. So commands that are acknowledged as soon
        // as they are accepted get a request of their own.
        ProposalBatch accepted = leader.self() ? batch : new ProposalBatch(attempt, nowNanos);
        int maxBytes = Math.min(limits.maxBatchBytes(), window.entryBytes());
        int bytes = 0;
        for (Proposal head = queue.peek();
                head != null && (bytes == 0 || bytes + head.bytes <= maxBytes);
                head = queue.peek()) {
            queue.remove();
            queuedBytes -= head.bytes;
            if (!level.allows(head.featureLevel)) {
                // A member was downgraded after this command was proposed.
                head.refuse(KvError.NOT_ALL_UPDATED);
                continue;
            }
            KvError overdue = overdue(head, nowNanos);
            if ((overdue == null || !head.refuse(overdue)) && head.begin(attempt, leader)) {
                (head.isAnsweredWhenAccepted() ? accepted : batch).add(head);
                bytes += head.bytes;
            }
        }
        return Stream.of(batch, accepted)
                .distinct()
                .filter(part -> !part.isEmpty())
                .toList();
    }

    /**
     * Whether the oldest command has lingered long enough for others to share its entry. Without this limit, a few
     * commands behind a slow entry would wait until they are refused.
     */
    private boolean hasLingered(long nowNanos) {
        Proposal oldest = oldest();
        return oldest != null
                && nowNanos - oldest.arrivedNanos > limits.maxQueueWait().toNanos() / 10;
    }

    /** Returns the oldest proposal, skipping the urgent ones that were put at the front of the queue. */
    private @Nullable Proposal oldest() {
        for (Proposal proposal : queue) {
            if (!proposal.isUrgent()) {
                return proposal;
            }
        }
        return queue.peekLast();
    }

    private void acceptHead(long nowNanos) {
        long bytes = 0;
        for (Proposal waiting : queue) {
            bytes += waiting.bytes;
            if (bytes > MAX_ACCEPTED_BYTES || nowNanos - waiting.arrivedNanos < ACCEPTED_AFTER_NANOS) {
                return;
            }
            if (waiting.isAnsweredWhenAccepted()) {
                waiting.acceptInQueue(term);
            }
        }
    }

    /** Removes the proposals that have ended or can't wait any longer. Called while nothing can be sent. */
    private void refuseOverdue(long nowNanos) {
        if (nowNanos - sweptNanos < PAUSE_NANOS) {
            return;
        }
        sweptNanos = nowNanos;
        queue.removeIf(proposal -> {
            KvError overdue = overdue(proposal, nowNanos);
            boolean leaves = proposal.hasEnded() || (overdue != null && proposal.refuse(overdue));
            queuedBytes -= leaves ? proposal.bytes : 0;
            return leaves;
        });
    }

    /** The error with which to refuse a proposal that has too little time left; null if it may keep waiting. */
    private @Nullable KvError overdue(Proposal proposal, long nowNanos) {
        long maxNanos = limits.maxQueueWait().toNanos() + delayNanos();
        if (nowNanos - proposal.arrivedNanos > maxNanos
                && nowNanos - servedSinceNanos > maxNanos
                && proposal.deadlineNanos - nowNanos <= maxNanos) {
            return KvError.TOO_MANY_REQUESTS;
        }
        return nowNanos - proposal.deadlineNanos >= 0 ? KvError.TIMEOUT : null;
    }

    /** Records that the entry is committed, which frees its space in the window. */
    void committed(InFlight entry, long nowNanos) {
        if (!entry.announcesTerm() && entry.term() == term) {
            window.committed(entry, nowNanos);
        }
    }

    /** Stops counting the entry as in flight, although it is not known to be committed. */
    void leftOpen(InFlight entry, long nowNanos) {
        if (entry.announcesTerm()) {
            // Reads are waiting for this announcement, and a duplicate does no harm.
            announceAgain();
            pauseUntilNanos = nowNanos + PAUSE_NANOS;
        } else if (entry.term() == term) {
            window.done(entry, nowNanos);
        }
    }

    /** If the leader certainly did not append the batch, its commands are sent again. */
    void failed(ProposalBatch batch, KvException failure, long nowNanos) {
        leftOpen(batch.inFlight(), nowNanos);
        if (failure instanceof KvException.Failed definite) {
            resend(batch, definite, nowNanos);
        }
    }

    /** Requeues the commands of a batch that is not in flight any more, and will never be appended. */
    void resend(ProposalBatch batch, KvException.Failed failure, long nowNanos) {
        pauseUntilNanos = nowNanos + PAUSE_NANOS;
        if (failure.error() != KvError.TOO_MANY_REQUESTS) {
            // The leader is unavailable, not overloaded, so the wait so far must not count as overload.
            servedSinceNanos = nowNanos;
        }
        batch.proposals().stream()
                .filter(proposal -> proposal.returnToQueue(batch.attempt))
                .forEach(this::add);
    }

    /** Makes this leader append another empty entry, so that the applied index advances even without writes. */
    void announceAgain() {
        announcedTerm = 0;
    }
}
