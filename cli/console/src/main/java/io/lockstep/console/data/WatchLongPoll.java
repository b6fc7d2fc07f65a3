package io.lockstep.console.data;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.scan.HistoryWatch;
import io.lockstep.client.Consistency;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A watch by long polling. Each call watches from the revision at which the previous one ended, so no change is missed,
 * and nothing is left open when a page is closed.
 */
public final class WatchLongPoll {
    private static final Duration PIECE = Duration.ofMillis(500);
    private static final int MAX_EVENTS = 200;

    private WatchLongPoll() {}

    /** @param value null for a deletion */
    public record Row(
            long revision, DisplayBytes key, @Nullable DisplayBytes value) {}

    /**
     * @param events the newest changes, oldest first
     * @param count all changes, including those that did not fit into {@code events}
     * @param next the {@link Position} for the next call
     * @param gap whether changes were missed, because they were compacted or the cluster has another history
     */
    public record EventBatch(List<Row> events, double count, String next, boolean gap) {}

    /**
     * Where a watch continues. The page holds it as text.
     *
     * @param revision the first revision to report; 0 to start now
     * @param timeline the newest timeline of the site then; 0 if it had none, as an etcd
     */
    public record Position(long revision, long epoch, long timeline) {
        public static Position parse(String text) {
            String[] parts = (text + "/0/0").split("/", 4);
            return new Position(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
        }

        /** A switch or a promotion raises the epoch, and the server reports a promotion's gap as a compaction. */
        boolean continuesIn(Position now) {
            return timeline == 0 || timeline == now.timeline || epoch < now.epoch;
        }

        String at(long next) {
            return next + "/" + epoch + "/" + timeline;
        }
    }

    public static EventBatch read(KvClient client, ByteString prefix, Position position) {
        KeyRange range = KeyRange.prefix(prefix);
        long from = position.revision();
        // A watch would wait silently for a member that is down; this read fails instead.
        long next = nextRevision(client, range, Consistency.stale());
        Position now = client.sites()
                .status()
                .handle((site, failure) -> site == null || site.timeline() == 0
                        ? position
                        : new Position(from, site.epoch(), site.timeline()))
                .join();
        if (from == 0
                || !position.continuesIn(now)
                || (from > next && from > nextRevision(client, range, Consistency.linearizable()))) {
            return new EventBatch(List.of(), 0, now.at(next), from != 0);
        }
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setStartRevision(from)
                .build();
        try (HistoryWatch watch = new HistoryWatch(client, request)) {
            return collect(watch, now);
        }
    }

    private static long nextRevision(KvClient client, KeyRange range, Consistency consistency) {
        return client.keys()
                        .read(range.key(), GetOptions.DEFAULT.keysOnly().consistency(consistency))
                        .served()
                        .revision()
                + 1;
    }

    private static EventBatch collect(HistoryWatch watch, Position from) {
        Deque<Row> events = new ArrayDeque<>();
        long count = 0;
        long next = from.revision();
        long end = System.nanoTime() + PIECE.toNanos();
        while (System.nanoTime() - end < 0) {
            WatchResponse response = watch.poll(PIECE.dividedBy(2)).orElse(null);
            if (response == null) {
                watch.askProgress();
            } else if (response.getCompactRevision() > 0) {
                return new EventBatch(List.copyOf(events), count, from.at(response.getCompactRevision()), true);
            } else if (response.getEventsCount() == 0) {
                next = Math.max(next, response.getHeader().getRevision() + 1);
            } else {
                count += response.getEventsCount();
                keepNewest(response.getEventsList(), events);
                next = events.getLast().revision() + 1;
            }
        }
        return new EventBatch(List.copyOf(events), count, from.at(next), false);
    }

    private static void keepNewest(List<Event> events, Deque<Row> kept) {
        for (Event event : events.subList(Math.max(0, events.size() - MAX_EVENTS), events.size())) {
            KeyValue pair = event.getKv();
            kept.add(new Row(
                    pair.getModRevision(),
                    DisplayBytes.key(pair.getKey()),
                    event.getType() == Event.EventType.PUT ? DisplayBytes.preview(pair.getValue()) : null));
            if (kept.size() > MAX_EVENTS) {
                kept.removeFirst();
            }
        }
    }
}
