package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import java.util.List;

/**
 * Packs events into responses. A response ends between revisions, so a watcher never sees part of one (invariant I7). A
 * revision that is too large for one message is split only for a watcher that accepts fragments.
 */
final class WatchResponsePacker {
    /** The bytes that an event adds to a response in addition to its own size. */
    private static final int EVENT_OVERHEAD_BYTES = 8;

    private final WatchLimits limits;

    WatchResponsePacker(WatchLimits limits) {
        this.limits = limits;
    }

    /**
     * Sends events in order, as long as the stream is ready.
     *
     * @param to the revision up to which the events are complete; it goes into the header of the last response
     * @return the first revision that the watcher has not received
     */
    long send(Watcher watcher, List<WatchEvent> events, long to) {
        int from = 0;
        while (from < events.size()) {
            if (!watcher.stream.isReady()) {
                return events.get(from).revision();
            }
            int end = endOfAnswer(watcher, events, from);
            long revision = end == events.size() ? to : events.get(end - 1).revision();
            answer(watcher, events.subList(from, end), revision);
            from = end;
        }
        return to + 1;
    }

    private int endOfAnswer(Watcher watcher, List<WatchEvent> events, int from) {
        long bytes = 0;
        int end = from;
        while (end < events.size()) {
            long revision = events.get(end).revision();
            if (bytes >= limits.messageBytes()
                    && revision != events.get(end - 1).revision()) {
                return end;
            }
            bytes += sizeOf(watcher, events.get(end));
            end++;
        }
        return end;
    }

    private static long sizeOf(Watcher watcher, WatchEvent event) {
        return event.message(watcher).getSerializedSize() + EVENT_OVERHEAD_BYTES;
    }

    private void answer(Watcher watcher, List<WatchEvent> events, long revision) {
        WatchResponse.Builder answer = WatchResponse.newBuilder().setWatchId(watcher.id);
        long bytes = 0;
        for (WatchEvent event : events) {
            Event message = event.message(watcher);
            long size = sizeOf(watcher, event);
            if (watcher.fragments && answer.getEventsCount() > 0 && bytes + size >= limits.fragmentBytes()) {
                watcher.stream.send(answer.setFragment(true), revision);
                answer = WatchResponse.newBuilder().setWatchId(watcher.id);
                bytes = 0;
            }
            answer.addEvents(message);
            bytes += size;
        }
        watcher.stream.send(answer, revision);
    }
}
