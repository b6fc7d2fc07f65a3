package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Packs events into responses for a group of watchers that want the same events. Each response is built only once for
 * the whole group.
 *
 * <p>A response ends only at a revision boundary, so a watcher never sees part of a revision (invariant I7 in
 * docs/internals/invariants.md). A revision that is too large for one message is split only for watchers that accept
 * fragments.
 *
 * <p>The boundaries between responses are the same for the whole group. Watchers that start at different revisions
 * therefore differ only in their first response, and share all later responses.
 *
 * <p>A synced watcher receives a separate response for each revision. A sequence of such responses is called a
 * <em>run</em>. A run is packed, charged to the {@code EventBudget} and queued as if it were a single response. The
 * header of each revision's response is added only later, by the watcher's connection.
 */
final class WatchResponsePacker {
    /** The bytes that an event adds to a response in addition to its own size. */
    private static final int EVENT_OVERHEAD_BYTES = 8;

    /** The heap that each further response of a run takes in addition to its events. */
    private static final int RESPONSE_OVERHEAD_BYTES = 56;

    private final WatchLimits limits;
    private final EventBudget budget;
    private final List<WatchEvent> events;
    /** The responses that have been packed, by the position of their first event. */
    private final Map<Integer, Response> responses = new HashMap<>();
    /** The positions between responses, as far as they are known. */
    private final SortedSet<Integer> ends = new TreeSet<>(List.of(0));

    private long sentCount;

    /** @param end the position after its last event */
    private record Response(List<SharedEvents> fragments, int end, EventBudget.Charge charge) {}

    WatchResponsePacker(WatchLimits limits, EventBudget budget, List<WatchEvent> events) {
        this.limits = limits;
        this.budget = budget;
        this.events = events;
    }

    /** Returns the number of events sent, counted once for each watcher. */
    long sentCount() {
        return sentCount;
    }

    /**
     * Sends the events that a watcher of the group lacks, as long as its stream is ready and the budget allows it.
     *
     * @param to the revision up to which the events are complete; it goes into the header of the last response
     * @return the first revision that the watcher has not received
     */
    long send(Watcher watcher, long to) {
        int from = positionOf(watcher.next);
        while (from < events.size()) {
            Response response = watcher.stream.isReady() ? responseAt(watcher, from) : null;
            if (response == null || !budget.acquire(watcher.stream, response.charge)) {
                return events.get(from).revision();
            }
            answer(
                    watcher,
                    response.fragments,
                    response.end == events.size()
                            ? to
                            : events.get(response.end - 1).revision());
            sentCount += response.end - from;
            from = response.end;
        }
        return Math.max(watcher.next, to + 1);
    }

    private static void answer(Watcher watcher, List<SharedEvents> fragments, long revision) {
        watcher.progressDueNanos = 0;
        for (int i = 0; i < fragments.size(); i++) {
            WatchResponse.Builder response = WatchResponse.newBuilder().setWatchId(watcher.id);
            watcher.stream.send(response.setFragment(i < fragments.size() - 1), revision, fragments.get(i));
        }
    }

    /** Returns the position of the first event at or after the revision. */
    private int positionOf(long revision) {
        return EventBatch.skipWhile(
                0, events.size(), position -> events.get(position).revision() < revision);
    }

    private Response responseAt(Watcher watcher, int from) {
        return responses.computeIfAbsent(from, absent -> {
            while (ends.last() <= from) {
                ends.add(endOfResponse(watcher, ends.last()));
            }
            return pack(watcher, from, ends.tailSet(from + 1).first());
        });
    }

    /** A revision that fills a response by itself starts a new one, so that all watchers share it. */
    private int endOfResponse(Watcher watcher, int from) {
        long bytes = 0;
        int end = from;
        while (end < events.size() && bytes < limits.messageBytes()) {
            int next = positionOf(events.get(end).revision() + 1);
            long revisionBytes = sizeOf(watcher, end, next);
            if (end > from && revisionBytes > limits.messageBytes()) {
                break;
            }
            bytes += revisionBytes + (end > from ? overheadBytes(watcher, end) : 0);
            end = next;
        }
        return end;
    }

    /** Returns the overhead of the response that begins at this event within a run, or 0 if none does. */
    private int overheadBytes(Watcher watcher, int position) {
        boolean beginsRevision =
                events.get(position).revision() != events.get(position - 1).revision();
        return beginsRevision && watcher.getsResponsePerRevision() ? RESPONSE_OVERHEAD_BYTES : 0;
    }

    private long sizeOf(Watcher watcher, int from, int end) {
        long bytes = 0;
        for (int i = from; i < end; i++) {
            bytes += events.get(i).message(watcher).getSerializedSize() + EVENT_OVERHEAD_BYTES;
        }
        return bytes;
    }

    private Response pack(Watcher watcher, int from, int end) {
        List<SharedEvents> fragments = new ArrayList<>(1);
        List<Event> messages = new ArrayList<>();
        long chargedBytes = 0;
        long bytes = 0;
        for (int i = from; i < end; i++) {
            long size = sizeOf(watcher, i, i + 1);
            if (watcher.fragments && !messages.isEmpty() && bytes + size >= limits.fragmentBytes()) {
                fragments.add(new SharedEvents(messages, watcher.getsResponsePerRevision()));
                messages = new ArrayList<>();
                bytes = 0;
            }
            messages.add(events.get(i).message(watcher));
            bytes += size;
            chargedBytes += size + (i > from ? overheadBytes(watcher, i) : 0);
        }
        fragments.add(new SharedEvents(messages, watcher.getsResponsePerRevision()));
        return new Response(fragments, end, new EventBudget.Charge(chargedBytes));
    }
}
