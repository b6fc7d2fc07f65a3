package io.lockstep.node.site.follow;

import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.site.source.CallFailureMessages;
import io.lockstep.node.site.source.SiteMemory;
import io.lockstep.proto.log.Follow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns the responses of a watch on all keys into commands: each revision of the source becomes one {@link Follow}, whole
 * and in order.
 *
 * <p><b>Problem.</b> A watch answers with events. One response may hold many revisions, and a large revision may span
 * many responses. etcd has had bugs in which a watch silently skipped revisions.
 *
 * <p><b>Rule.</b> A revision is complete when an event of a later one arrives, or at the end of a response that is not a
 * fragment. Revisions must be consecutive. Anything else ends the pipeline (see {@link End}), but the revisions
 * completed before that are still proposed.
 *
 * <p>Several commands may be in flight, since each names the previous revision and is rejected unless that is this
 * site's newest. So if one is lost, all later ones are rejected, and nothing is skipped. The pipeline then stops
 * proposing; once all outcomes are known, a new pipeline starts from this site's newest revision. If this site was
 * merely too busy, the same pipeline retries.
 *
 * <p>Pure: no threads, no clock, no I/O.
 */
final class WatchToCommandPipeline {
    /**
     * @param maxCommands the maximum number of commands in flight
     * @param maxBytes the heap of buffered events at which the pipeline stops requesting responses
     * @param maxCommandBytes the maximum size of one revision's events, which must fit into one command
     * @param maxRevisionBytes the maximum heap that one revision's events may take
     */
    record Limits(int maxCommands, long maxBytes, int maxCommandBytes, long maxRevisionBytes) {}

    /** The reason why the pipeline can't continue past its last complete revision. */
    sealed interface End {
        /** The source has compacted revisions that this site lacks. */
        record TooFarBehind(long compactRevision) implements End {}

        record TooLarge(long revision) implements End {}

        /** Sending this many revisions would stall an etcd's writers: see {@link EtcdCatchUpEstimate}. */
        record TooMany(long revisions) implements End {}

        /** The source has left out revisions, or has sent one twice. */
        record OutOfOrder(long expected, long found) implements End {}

        /** Nothing is wrong, but the source's history must be checked again before more changes are accepted. */
        record RecheckSource() implements End {}

        /** The watch ended for another reason. */
        record Interrupted(String reason) implements End {}
    }

    private record Revision(long number, List<Event> events, long bytes) {}

    private final Limits limits;
    private final long epoch;

    /** Complete revisions that are not proposed yet. */
    private final Deque<Revision> waiting = new ArrayDeque<>();

    /** Revisions that are proposed, but not known to be applied. */
    private final Deque<Revision> inFlight = new ArrayDeque<>();

    /**
     * The number of revisions in flight whose commands failed. They are the last in the queue, since each command needs
     * the previous one.
     */
    private int lost;

    /** The current limit on commands in flight. A retry halves it, and each applied command raises it by 1. */
    private int window;

    /** The heap of the revisions that are waiting or in flight. */
    private long heldBytes;

    private boolean failed;
    /** Whether the first failure was due to overload at this site, so that all failed commands can be retried. */
    private boolean refused;

    /** The newest complete revision. */
    private long last;

    /** The events received so far for the revision that is still incomplete. */
    private List<Event> partial = new ArrayList<>();

    private long partialBytes;
    private long partialHeapBytes;
    private @Nullable End end;

    /** @param newest the newest revision here: the watch starts after it */
    WatchToCommandPipeline(Limits limits, long epoch, long newest) {
        this.limits = limits;
        this.epoch = epoch;
        this.last = newest;
        this.window = limits.maxCommands();
    }

    void onResponse(WatchResponse response) {
        if (end != null) {
            return;
        }
        if (response.getCanceled()) {
            end = response.getCompactRevision() != 0
                    ? new End.TooFarBehind(response.getCompactRevision())
                    : new End.Interrupted(CallFailureMessages.ofWatch(response.getCancelReason()));
            return;
        }
        for (Event event : response.getEventsList()) {
            if (!add(event)) {
                return;
            }
        }
        if (!response.getFragment()) {
            completeRevision();
        }
    }

    /** Returns whether the pipeline continues. */
    private boolean add(Event event) {
        long revision = event.getKv().getModRevision();
        if (revision > last + 1) {
            completeRevision();
        }
        if (end != null) {
            return false;
        }
        if (revision != last + 1) {
            end = new End.OutOfOrder(last + 1, revision);
            return false;
        }
        Event bare = event.getTimeMillis() == 0
                ? event
                : event.toBuilder().clearTimeMillis().clearAuthor().build();
        partialBytes += bare.getSerializedSize();
        partialHeapBytes += SiteMemory.sizeOf(bare);
        if (partialBytes > limits.maxCommandBytes() || partialHeapBytes > limits.maxRevisionBytes()) {
            end = new End.TooLarge(revision);
            partial = List.of();
            return false;
        }
        partial.add(partial.isEmpty() ? event : bare); // all changes of a revision have one stamp
        return true;
    }

    private void completeRevision() {
        if (partial.isEmpty()) {
            return;
        }
        last++;
        waiting.add(new Revision(last, List.copyOf(partial), partialHeapBytes));
        heldBytes += partialHeapBytes;
        partial = new ArrayList<>();
        partialBytes = 0;
        partialHeapBytes = 0;
    }

    /** Returns the newest revision whose events have all arrived. */
    long last() {
        return last;
    }

    /** Whether the pipeline has space for another response of the watch. */
    boolean wantsMore() {
        return end == null && !failed && heldBytes < limits.maxBytes();
    }

    /** Returns the commands to propose now, in order. The caller adds their leases. */
    List<Follow> takeCommands() {
        List<Follow> commands = new ArrayList<>();
        while (!failed && !waiting.isEmpty() && inFlight.size() < window) {
            Revision revision = waiting.remove();
            inFlight.add(revision);
            commands.add(Follow.newBuilder()
                    .setEpoch(epoch)
                    .setPreviousRevision(revision.number() - 1)
                    .addAllEvents(revision.events())
                    .build());
        }
        return commands;
    }

    /** Ends the pipeline for a reason that does not come from a watch response. The first reason wins. */
    void endFor(End reason) {
        if (end == null) {
            end = reason;
        }
    }

    /** Records the outcome of one command. Applied commands must be reported in order. */
    void onOutcome(boolean applied) {
        if (applied) {
            heldBytes -= inFlight.remove().bytes();
            window = Math.min(limits.maxCommands(), window + 1);
        } else {
            lost++;
            failed = true;
        }
    }

    /** Records that this site was too busy to accept a command. */
    void onRefusal() {
        refused |= !failed;
        onOutcome(false);
    }

    /** Requeues refused commands and halves the window, once all outcomes are known. Call it after a pause. */
    void proposeAgain() {
        if (refused && lost == inFlight.size()) {
            while (!inFlight.isEmpty()) {
                waiting.addFirst(inFlight.removeLast());
            }
            lost = 0;
            window = Math.max(1, window / 2);
            refused = false;
            failed = false;
        }
    }

    /** Whether nothing more will be proposed, and the outcome of everything proposed is known. */
    boolean isOver() {
        return lost == inFlight.size() && !refused && (failed || (end != null && waiting.isEmpty()));
    }

    /**
     * Returns why the pipeline can't continue past {@link #last}. Empty if it has not ended, or if a command failed.
     */
    Optional<End> end() {
        return failed ? Optional.empty() : Optional.ofNullable(end);
    }
}
