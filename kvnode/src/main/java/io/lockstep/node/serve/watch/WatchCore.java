package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.mvcc.KeyChange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which watcher gets which event, and in which order. A synced watcher gets each batch as it is applied. An
 * unsynced watcher is served from history, starting at the first revision that it has not received, until it has caught
 * up. A watcher becomes unsynced when its client stops reading, when a batch is dropped from the full queue, or when a
 * snapshot replaces the state. In each case it resumes at its own next revision, so no event is lost, duplicated or
 * reordered (invariant I7). If that revision is compacted, the watch is cancelled with the compact revision.
 *
 * <p>This class has no threads and no clock. One thread calls it, fetches the next read of history with
 * {@link #nextCatchUp}, and returns the result to {@link #caughtUp}.
 */
final class WatchCore {
    private static final long NO_WATCHER = -1;

    private final WatchLimits limits;
    private final LongSupplier revision;
    private final Jitter jitter;
    private final WatchResponsePacker packer;
    private final WatcherIndex synced = new WatcherIndex();
    /** The watchers that wait for a read of history, first come, first served. */
    private final Set<Watcher> unsynced = new LinkedHashSet<>();
    /** The watchers that asked for progress notifications. */
    private final Set<Watcher> progressing = new LinkedHashSet<>();

    private final List<Watcher> touched = new ArrayList<>();
    /** Synced watchers have received all events up to this revision. */
    private long syncedTo;

    /** The read of history that is in flight, if any. */
    private @Nullable CatchUpRead reading;

    private int watchers;
    private long slowCount;
    private long eventCount;

    /** Random delays that keep progress notifications from all being due at once. */
    interface Jitter {
        /** Returns a number from 0 up to, but not including, the bound. */
        long below(long bound);
    }

    /**
     * @param revision supplies the revision of the newest view
     */
    WatchCore(WatchLimits limits, LongSupplier revision, Jitter jitter) {
        this.limits = limits;
        this.revision = revision;
        this.jitter = jitter;
        this.packer = new WatchResponsePacker(limits);
    }

    int watchers() {
        return watchers;
    }

    int unsynced() {
        return watchers - synced.size();
    }

    /** Returns how often a watcher fell behind because its client did not read. */
    long slowCount() {
        return slowCount;
    }

    long eventCount() {
        return eventCount;
    }

    void create(WatchStream stream, WatchCreateRequest request) {
        if (stream.over) {
            return;
        }
        long now = revision.getAsLong();
        WatchRange range = WatchRange.of(request.getKey(), request.getRangeEnd());
        if (request.getStartRevision() < 0) {
            refuse(stream, now, KvError.COMPACTED.text());
        } else if (range.isEmpty()) {
            refuse(stream, now, "mvcc: watcher range is empty");
        } else if (request.getWatchId() != 0 && stream.watchers.containsKey(request.getWatchId())) {
            refuse(stream, now, "mvcc: duplicate watch ID provided on the WatchStream");
        } else {
            long next = request.getStartRevision() == 0 ? now + 1 : request.getStartRevision();
            add(new Watcher(stream, stream.idFor(request.getWatchId()), range, request, next), now);
        }
    }

    void refuse(WatchStream stream, String reason) {
        if (!stream.over) {
            refuse(stream, revision.getAsLong(), reason);
        }
    }

    private static void refuse(WatchStream stream, long now, String reason) {
        stream.send(
                WatchResponse.newBuilder()
                        .setWatchId(NO_WATCHER)
                        .setCreated(true)
                        .setCanceled(true)
                        .setCancelReason(reason),
                now);
    }

    private void add(Watcher watcher, long now) {
        if (watchers == 0 && now > syncedTo) {
            // This is the first watcher, so the core can skip ahead to the current revision.
            continueFrom(now);
        }
        watchers++;
        watcher.stream.watchers.put(watcher.id, watcher);
        watcher.stream.send(WatchResponse.newBuilder().setWatchId(watcher.id).setCreated(true), now);
        if (watcher.progress) {
            progressing.add(watcher);
        }
        place(watcher);
    }

    /** Registers the watcher as synced or unsynced, depending on its next revision. */
    private void place(Watcher watcher) {
        if (watcher.next > syncedTo) {
            watcher.state = Watcher.State.SYNCED;
            synced.add(watcher);
        } else {
            watcher.state = Watcher.State.UNSYNCED;
            unsynced.add(watcher);
        }
    }

    void cancel(WatchStream stream, long id) {
        Watcher watcher = stream.watchers.get(id);
        if (watcher != null) {
            remove(watcher);
            stream.send(WatchResponse.newBuilder().setWatchId(id).setCanceled(true), revision.getAsLong());
        }
    }

    private void remove(Watcher watcher) {
        watcher.stream.watchers.remove(watcher.id);
        forget(watcher);
    }

    private void forget(Watcher watcher) {
        switch (watcher.state) {
            case SYNCED -> synced.remove(watcher);
            case UNSYNCED -> unsynced.remove(watcher);
            case BLOCKED -> watcher.stream.blocked.remove(watcher);
            case READING -> {}
            case GONE -> throw new IllegalStateException("the watcher has already ended");
        }
        progressing.remove(watcher);
        watcher.state = Watcher.State.GONE;
        watcher.takePending();
        watchers--;
    }

    void close(WatchStream stream) {
        if (!stream.over) {
            stream.over = true;
            stream.watchers.values().forEach(this::forget);
            stream.watchers.clear();
        }
    }

    /**
     * Answers a progress request as etcd does: once for the whole stream, and only if all its watchers are synced and
     * none starts in the future.
     */
    void progress(WatchStream stream) {
        if (stream.over || stream.watchers.isEmpty()) {
            return;
        }
        for (Watcher watcher : stream.watchers.values()) {
            if (!mayNotifyProgress(watcher)) {
                return;
            }
        }
        stream.send(WatchResponse.newBuilder().setWatchId(NO_WATCHER), syncedTo);
    }

    /**
     * Returns whether a watcher may get a progress notification. A watcher may not if a read of history has taken it
     * ahead of live delivery: the notification would report an older revision than it has seen.
     */
    private boolean mayNotifyProgress(Watcher watcher) {
        return watcher.state == Watcher.State.SYNCED
                && watcher.startRevision <= syncedTo
                && watcher.next <= syncedTo + 1;
    }

    /** Sends progress notifications to idle watchers. The time comes from {@link System#nanoTime}. */
    void tick(long nowNanos) {
        for (Watcher watcher : progressing) {
            if (watcher.progressDueNanos == 0) {
                watcher.progressDueNanos = nextProgress(nowNanos);
            } else if (nowNanos - watcher.progressDueNanos >= 0
                    && mayNotifyProgress(watcher)
                    && watcher.stream.isReady()) {
                watcher.stream.send(WatchResponse.newBuilder().setWatchId(watcher.id), syncedTo);
                watcher.progressDueNanos = nextProgress(nowNanos);
            }
        }
    }

    private long nextProgress(long nowNanos) {
        long interval = limits.progressInterval().toNanos();
        return nowNanos + interval + jitter.below(interval / 10 + 1);
    }

    /** Delivers one batch to the synced watchers. Batches must arrive in log order. */
    void changes(AppliedChanges batch) {
        if (batch.to() <= syncedTo) {
            return;
        }
        if (batch.after() > syncedTo) {
            demoteAll();
            continueFrom(batch.after());
        }
        long before = syncedTo;
        syncedTo = batch.to();
        for (KeyChange change : batch.changes()) {
            if (change.revision() > before) {
                WatchEvent event = new WatchEvent(change);
                if (reading != null) {
                    reading.meanwhile().add(event);
                }
                synced.forEachOf(change.key(), watcher -> offer(watcher, event));
            }
        }
        for (Watcher watcher : touched) {
            deliverLive(watcher);
        }
        touched.clear();
    }

    private void offer(Watcher watcher, WatchEvent event) {
        if (watcher.offer(event)) {
            touched.add(watcher);
        }
    }

    private void deliverLive(Watcher watcher) {
        List<WatchEvent> events = watcher.takePending();
        watcher.next = deliver(watcher, events, events.get(events.size() - 1).revision());
        if (watcher.next <= events.get(events.size() - 1).revision()) {
            slowCount++;
            synced.remove(watcher);
            watcher.state = Watcher.State.UNSYNCED;
            unsynced.add(watcher);
        }
    }

    private long deliver(Watcher watcher, List<WatchEvent> events, long to) {
        eventCount += events.size();
        watcher.progressDueNanos = 0;
        return packer.send(watcher, events, to);
    }

    /** Makes all watchers unsynced, because batches were dropped or a snapshot replaced the state. */
    void lost() {
        demoteAll();
        continueFrom(Math.max(syncedTo, revision.getAsLong()));
    }

    /** Continues live delivery after this revision, skipping the batches up to it. */
    private void continueFrom(long seen) {
        syncedTo = seen;
        if (reading != null) {
            reading.meanwhile().restart(seen);
        }
    }

    private void demoteAll() {
        List<Watcher> all = new ArrayList<>(synced.size());
        synced.forEach(all::add);
        for (Watcher watcher : all) {
            synced.remove(watcher);
            watcher.next = Math.max(watcher.next, syncedTo + 1);
            watcher.state = Watcher.State.UNSYNCED;
            unsynced.add(watcher);
        }
    }

    /** Resumes the blocked watchers of a stream whose client is reading again. */
    void ready(WatchStream stream) {
        for (Watcher watcher : stream.blocked) {
            watcher.state = Watcher.State.UNSYNCED;
            unsynced.add(watcher);
        }
        stream.blocked.clear();
    }

    /** Returns the next read of history, or null if no watcher needs one or a read is still in flight. */
    @Nullable
    CatchUpRead nextCatchUp() {
        if (reading != null) {
            return null;
        }
        long from = Long.MAX_VALUE;
        List<Watcher> group = new ArrayList<>();
        for (Iterator<Watcher> all = unsynced.iterator(); all.hasNext(); ) {
            Watcher watcher = all.next();
            if (!watcher.stream.isReady()) {
                all.remove();
                watcher.state = Watcher.State.BLOCKED;
                watcher.stream.blocked.add(watcher);
                continue;
            }
            if (group.isEmpty()) {
                from = watcher.next;
            }
            if (watcher.next >= from) {
                watcher.state = Watcher.State.READING;
                group.add(watcher);
                all.remove();
            }
        }
        if (group.isEmpty()) {
            return null;
        }
        reading = new CatchUpRead(
                from, group, new CatchUpBuffer(limits.maxRecentChanges(), limits.maxRecentBytes(), syncedTo));
        return reading;
    }

    /** Delivers the result of the read that {@link #nextCatchUp} returned. */
    void caughtUp(CatchUpRead.Found found) {
        if (found.asked() != reading) {
            // This read was started by an earlier WatchCore, which was discarded with its watchers after a bug.
            return;
        }
        reading = null;
        long to = found.chunk().to();
        for (KeyChange change : found.chunk().changes()) {
            WatchEvent event = new WatchEvent(change);
            found.asked().index().forEachOf(change.key(), watcher -> {
                if (watcher.state == Watcher.State.READING) {
                    watcher.offer(event);
                }
            });
        }
        for (Watcher watcher : found.asked().watchers()) {
            if (watcher.state == Watcher.State.READING) {
                // If a revision is too large for a watcher, report it as compacted, so that the client restarts after
                // it.
                long oldest = found.asked().isOverwhelmed(watcher)
                        ? Math.max(found.asked().from() + 1, found.compactRevision())
                        : found.compactRevision();
                finishCatchUp(watcher, to, oldest, found.asked().meanwhile());
            }
        }
    }

    private void finishCatchUp(Watcher watcher, long to, long compactRevision, CatchUpBuffer meanwhile) {
        List<WatchEvent> events = watcher.takePending();
        if (watcher.next < compactRevision) {
            compacted(watcher, compactRevision);
            return;
        }
        if (watcher.next <= to) {
            watcher.next = events.isEmpty() ? to + 1 : deliver(watcher, events, to);
        }
        if (watcher.next <= syncedTo && meanwhile.holdsAllFrom(watcher.next) && watcher.stream.isReady()) {
            meanwhile.forEachFrom(watcher.next, event -> {
                if (watcher.range.contains(event.change().key())) {
                    watcher.offer(event);
                }
            });
            List<WatchEvent> rest = watcher.takePending();
            watcher.next = rest.isEmpty() ? syncedTo + 1 : deliver(watcher, rest, syncedTo);
        }
        place(watcher);
    }

    private void compacted(Watcher watcher, long compactRevision) {
        remove(watcher);
        watcher.stream.send(
                WatchResponse.newBuilder()
                        .setWatchId(watcher.id)
                        .setCanceled(true)
                        .setCompactRevision(compactRevision),
                0);
    }
}
