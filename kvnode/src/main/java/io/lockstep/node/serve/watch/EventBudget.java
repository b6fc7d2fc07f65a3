package io.lockstep.node.serve.watch;

import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.base.admission.SlowClients.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits the total memory of the encoded events that are waiting to be sent to clients, across all watch streams. A
 * response that several streams share is counted only once, and stays counted until the last of those streams has sent
 * it. If the budget denies a response to a watcher, the watcher becomes unsynced. It then uses no memory while it
 * waits, and later reads the missed events from history.
 *
 * <p>The budget is split into two equal pools, one for large responses and one for ordinary responses, so that large
 * responses never delay ordinary ones.
 *
 * <p>A connection is granted another response as long as it uses less memory than is still free in the pool. A single
 * connection can therefore take about half of a pool. A connection whose client keeps reading uses almost no memory, so
 * it is served as long as any memory is free. The last response that is granted may exceed the limit, because a
 * revision cannot be split.
 *
 * <p>Many stalled connections together can still fill a pool. If a client that is reading has to wait as a result,
 * {@link SlowClients} resets stalled streams.
 *
 * <p>Only the watch thread uses this class.
 */
final class EventBudget {
    /** Tiny events are about three times as large in JSON. */
    private static final int JSON_FACTOR = 3;

    private final long poolBytes;
    private final long maxSmallBytes;
    private final Pool small = new Pool();
    private final Pool large = new Pool();
    private final Map<WatchStream, Holder> holders = new LinkedHashMap<>();
    private final Map<WatchStream, Pool> waiting = new LinkedHashMap<>();
    private long bytesSinceReclaim;
    private long resetCount;

    /** The memory of one response, with all its fragments. */
    static final class Charge {
        private final long bytes;
        private long chargedBytes;
        private int references;

        Charge(long bytes) {
            this.bytes = bytes;
        }
    }

    private final class Pool {
        final Map<Object, Long> bytesByConnection = new HashMap<>();
        long usedBytes;

        boolean admits(WatchStream stream) {
            return bytesByConnection.getOrDefault(stream.connection(), 0L) < poolBytes - usedBytes;
        }

        void count(WatchStream stream, long bytes) {
            bytesByConnection.merge(stream.connection(), bytes, (held, more) -> held + more == 0 ? null : held + more);
        }
    }

    /** A stream with the responses that it may not have sent yet, oldest first. */
    private final class Holder {
        final WatchStream stream;
        final ResponseBacklog backlog;
        final Deque<Charge> charges = new ArrayDeque<>(2);
        long progress = -1;
        long movedNanos;
        long silentNanos;

        Holder(WatchStream stream, ResponseBacklog backlog) {
            this.stream = stream;
            this.backlog = backlog;
        }

        /** Releases all but this many of the newest responses. Returns whether none is left. */
        boolean keep(int unsent) {
            while (charges.size() > unsent) {
                Charge charge = charges.remove();
                poolOf(charge).count(stream, -charge.bytes);
                if (--charge.references == 0) {
                    poolOf(charge).usedBytes -= charge.chargedBytes;
                    charge.chargedBytes = 0;
                }
            }
            return charges.isEmpty();
        }

        void reset() {
            backlog.discard();
            stream.onStalled();
            keep(0);
            resetCount++;
        }

        void noteProgress(long nowNanos) {
            long now = backlog.progress();
            if (now > progress) {
                progress = now;
                movedNanos = nowNanos;
            }
            silentNanos = nowNanos - movedNanos;
        }

        long bytesIn(Pool pool) {
            return charges.stream()
                    .filter(charge -> poolOf(charge) == pool)
                    .mapToLong(charge -> charge.bytes)
                    .sum();
        }
    }

    EventBudget(WatchLimits limits) {
        poolBytes = limits.maxUnsentBytes() / 2;
        maxSmallBytes = 2L * limits.messageBytes();
    }

    long usedBytes() {
        return small.usedBytes + large.usedBytes;
    }

    long resetCount() {
        return resetCount;
    }

    private Pool poolOf(Charge charge) {
        return charge.bytes <= maxSmallBytes ? small : large;
    }

    /** Returns whether the stream may send the response now, and counts it. If not, {@link #tick} resumes the stream. */
    boolean acquire(WatchStream stream, Charge charge) {
        ResponseBacklog backlog = stream.backlog();
        if (backlog == null) {
            return true;
        }
        Pool pool = poolOf(charge);
        long more = charge.bytes * (backlog.isJson() ? 1 + JSON_FACTOR : 1) - charge.chargedBytes;
        if (more > 0) {
            if (!pool.admits(stream)) {
                waiting.put(stream, pool);
                return false;
            }
            charge.chargedBytes += more;
            pool.usedBytes += more;
            bytesSinceReclaim += more;
        }
        charge.references++;
        pool.count(stream, charge.bytes);
        holders.computeIfAbsent(stream, first -> new Holder(stream, backlog))
                .charges
                .add(charge);
        return true;
    }

    boolean isWaiting(WatchStream stream) {
        return waiting.containsKey(stream);
    }

    /**
     * Releases the memory of responses that have been sent. This requires a scan of all streams with unsent responses,
     * so it is done only if enough memory has been acquired since the last scan.
     */
    void reclaimIfDue() {
        if (bytesSinceReclaim > poolBytes / 8) {
            reclaim();
        }
    }

    private void reclaim() {
        bytesSinceReclaim = 0;
        holders.values().removeIf(holder -> holder.keep(holder.backlog.size()));
    }

    /** Releases what has been sent, resets stalled streams if necessary, and returns the streams that may continue. */
    List<WatchStream> tick(long nowNanos) {
        reclaim();
        holders.values().forEach(holder -> holder.noteProgress(nowNanos));
        waiting.keySet().removeIf(stream -> stream.over);
        if (waiting.isEmpty()) {
            return List.of();
        }
        resetStalled(small);
        resetStalled(large);
        List<WatchStream> resumed = waiting.entrySet().stream()
                .filter(wait -> wait.getValue().admits(wait.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        resumed.forEach(waiting::remove);
        return resumed;
    }

    /**
     * Resets stalled streams until a quarter of the pool is free, and until no stalled stream blocks another stream of
     * the same connection.
     */
    private void resetStalled(Pool pool) {
        Set<Object> starved = starvedConnections(pool);
        if (starved.isEmpty()) {
            return;
        }
        List<Share> shares = holders.values().stream()
                .map(holder -> new Share(holder, holder.bytesIn(pool)))
                .toList();
        SlowClients.reclaim(
                Kind.EVENTS,
                shares,
                share -> pool.usedBytes > poolBytes / 4 * 3
                        || (starved.contains(share.client().connection()) && !pool.admits(share.client())));
    }

    /** What one stream holds of one pool. */
    private record Share(Holder holder, long heldBytes) implements SlowClients.Holder {
        @Override
        public WatchStream client() {
            return holder.stream;
        }

        @Override
        public long silentNanos() {
            return holder.silentNanos;
        }

        @Override
        public void drop() {
            holder.reset();
        }
    }

    /** Returns the connections with a stream that waits for the pool, although its client reads. */
    private Set<Object> starvedConnections(Pool pool) {
        Set<Object> starved = new HashSet<>();
        waiting.forEach((stream, awaited) -> {
            Holder holder = holders.get(stream);
            if (awaited == pool
                    && !pool.admits(stream)
                    && (holder == null || !Kind.EVENTS.isStalled(holder.silentNanos))) {
                starved.add(stream.connection());
            }
        });
        return starved;
    }
}
