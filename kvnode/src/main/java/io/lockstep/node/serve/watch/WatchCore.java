package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.mvcc.KeyChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which watcher receives which event, and in which order.
 *
 * <p>A <em>synced</em> watcher receives each batch of changes as it is applied. An <em>unsynced</em> watcher is served
 * from the history on disk, starting at the first revision that it has not received, until it has caught up. A watcher
 * becomes unsynced in these cases:
 *
 * <ul>
 *   <li>Its client stops reading.
 *   <li>The memory of the {@link EventBudget} is used up.
 *   <li>A batch is dropped because the queue from the apply thread is full.
 *   <li>A snapshot replaces the state.
 * </ul>
 *
 * <p>In each case, the watcher resumes at the next revision that it needs, so no event is lost, duplicated or reordered
 * (invariant I7 in docs/internals/invariants.md). If that revision has been compacted, the watch is cancelled, and the
 * response contains the compact revision.
 *
 * <p>This class starts no threads and reads no clock. Only one thread calls it. That thread calls {@link #nextCatchUp}
 * to learn which history must be read next, and passes the result of the read to {@link #caughtUp}.
 */
final class WatchCore {
    private final WatchLimits limits;
    private final LongSupplier revision;
    private final ProgressNotifier progress;
    private final EventBudget budget;
    private final WatcherIndex synced = new WatcherIndex();
    /** The watchers that wait for a read of history. */
    private final Set<Watcher> unsynced = new LinkedHashSet<>();

    /** Synced watchers have received all events up to this revision. */
    private long syncedTo;

    /** The read of history that is in flight, if any. */
    private @Nullable CatchUpRead reading;

    /** Whether the last read of history started at the watcher that was furthest behind. */
    private boolean readFromOldest;

    private long turns;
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
        this.progress = new ProgressNotifier(limits.progressInterval(), jitter, () -> syncedTo);
        this.budget = new EventBudget(limits);
    }

    int watchers() {
        return watchers;
    }

    int unsynced() {
        return watchers - synced.size();
    }

    WatchStats stats(int streams) {
        return new WatchStats(
                streams, watchers, unsynced(), slowCount, eventCount, budget.usedBytes(), budget.resetCount());
    }

    /** Returns the new watcher, or null if the request is refused. */
    @Nullable
    Watcher create(WatchStream stream, WatchCreateRequest request) {
        if (stream.over) {
            return null;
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
            return add(new Watcher(stream, stream.idFor(request.getWatchId()), range, request, next), now);
        }
        return null;
    }

    void refuse(WatchStream stream, String reason) {
        if (!stream.over) {
            refuse(stream, revision.getAsLong(), reason);
        }
    }

    private static void refuse(WatchStream stream, long now, String reason) {
        stream.send(
                WatchResponse.newBuilder()
                        .setWatchId(WatchStream.NO_WATCHER)
                        .setCreated(true)
                        .setCanceled(true)
                        .setCancelReason(reason),
                now);
    }

    private Watcher add(Watcher watcher, long now) {
        if (watchers == 0 && now > syncedTo) {
            // This is the first watcher, so the core can skip ahead to the current revision.
            continueFrom(now);
        }
        watchers++;
        watcher.turn = ++turns;
        watcher.stream.watchers.put(watcher.id, watcher);
        watcher.stream.send(WatchResponse.newBuilder().setWatchId(watcher.id).setCreated(true), now);
        progress.add(watcher);
        place(watcher);
        return watcher;
    }

    /** Registers the watcher as synced or unsynced, depending on its next revision. */
    private void place(Watcher watcher) {
        if (watcher.next > syncedTo) {
            watcher.state = Watcher.State.SYNCED;
            watcher.hasCaughtUp = true;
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

    /** Cancels a watch whose client has lost its permission. */
    void deny(Watcher watcher, String reason) {
        remove(watcher);
        watcher.stream.send(
                WatchResponse.newBuilder()
                        .setWatchId(watcher.id)
                        .setCanceled(true)
                        .setCancelReason(reason),
                revision.getAsLong());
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
        progress.remove(watcher);
        watcher.end();
        watchers--;
    }

    void close(WatchStream stream) {
        if (!stream.over) {
            stream.over = true;
            progress.remove(stream);
            stream.watchers.values().forEach(this::forget);
            stream.watchers.clear();
        }
    }

    /** Answers a progress request. All times are those of {@link System#nanoTime}. */
    void progress(WatchStream stream, long nowNanos) {
        progress.request(stream, nowNanos);
    }

    /** See {@link ProgressNotifier#notifySynced}. */
    void notifyProgress() {
        progress.notifySynced();
    }

    /** See {@link PromptProgress#run}. */
    long notifyPromptly(long nowNanos) {
        return progress.notifyPromptly(nowNanos);
    }

    /** Resumes the streams that wait for memory, and notifies idle watchers. */
    void tick(long nowNanos) {
        budget.tick(nowNanos).forEach(this::ready);
        progress.notifyIdle(nowNanos);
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
        List<WatchEvent> events = new ArrayList<>();
        Set<WatcherList> ranges = new LinkedHashSet<>();
        for (KeyChange change : batch.changes()) {
            if (change.revision() > before) {
                WatchEvent event = new WatchEvent(change);
                if (reading != null) {
                    reading.meanwhile().add(event);
                }
                if (synced.forEachOf(change.key(), ranges::add)) {
                    events.add(event);
                }
            }
        }
        List<Watcher> touched = new ArrayList<>();
        ranges.forEach(range -> range.forEach(touched::add));
        new EventBatch(events).forEachGroup(touched, this::deliverLive);
        progress.revisionAdvanced();
    }

    private void deliverLive(List<Watcher> group, List<WatchEvent> events) {
        if (events.isEmpty()) {
            return;
        }
        long last = events.get(events.size() - 1).revision();
        deliver(group, events, last);
        for (Watcher watcher : group) {
            if (watcher.next <= last) {
                slowCount++;
                synced.remove(watcher);
                place(watcher);
            }
        }
    }

    private void deliver(List<Watcher> group, List<WatchEvent> events, long to) {
        budget.reclaimIfDue();
        WatchResponsePacker packer = new WatchResponsePacker(limits, budget, events);
        group.forEach(watcher -> watcher.next = packer.send(watcher, to));
        eventCount += packer.sentCount();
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

    /**
     * Returns the next read of history, or null if no watcher needs one or a read is still in flight.
     *
     * <p>Every other read starts at the watcher that is furthest behind, and picks up the others as it reaches them. Any
     * number of watchers therefore needs only about two passes over the history. The reads in between serve the watchers
     * in turn, so that a long replay can't starve a watcher that is only a little behind.
     */
    @Nullable
    CatchUpRead nextCatchUp() {
        if (reading != null) {
            return null;
        }
        unsynced.removeIf(this::blockIfNotReady);
        if (unsynced.isEmpty()) {
            return null;
        }
        readFromOldest = !readFromOldest;
        Watcher first = Collections.min(
                unsynced, Comparator.comparingLong(watcher -> readFromOldest ? watcher.next : watcher.turn));
        List<Watcher> group = unsynced.stream()
                .filter(watcher -> canShareRead(first, watcher))
                .toList();
        for (Watcher watcher : group) {
            watcher.state = Watcher.State.READING;
            unsynced.remove(watcher);
        }
        reading = new CatchUpRead(
                first.next, group, new CatchUpBuffer(limits.maxRecentChanges(), limits.maxRecentBytes(), syncedTo));
        return reading;
    }

    private boolean blockIfNotReady(Watcher watcher) {
        boolean blocked = !watcher.stream.isReady() || budget.isWaiting(watcher.stream);
        if (blocked) {
            watcher.state = Watcher.State.BLOCKED;
            watcher.stream.blocked.add(watcher);
        }
        return blocked;
    }

    private static boolean canShareRead(Watcher first, Watcher other) {
        return other.next >= first.next && (!first.deferred || other.previous == first.previous);
    }

    /** Delivers the result of the read that {@link #nextCatchUp} returned. */
    void caughtUp(CatchUpRead.Found found) {
        if (found.asked() != reading) {
            // This read was started by an earlier WatchCore, which was discarded with its watchers after a bug.
            return;
        }
        reading = null;
        long to = found.chunk().to();
        List<Watcher> served = new ArrayList<>();
        for (Watcher watcher : found.asked().watchers()) {
            if (watcher.state != Watcher.State.READING) {
                continue;
            }
            long oldest = found.oldestFor(watcher);
            watcher.deferred = found.asked().isDeferred(watcher);
            if (watcher.next < oldest) {
                compacted(watcher, oldest, found.reasonFor(watcher));
            } else if (watcher.next > to + 1 || watcher.deferred) {
                // The read did not get this far. The watcher keeps its turn.
                place(watcher);
            } else {
                served.add(watcher);
                watcher.turn = ++turns;
            }
        }
        new EventBatch(found.chunk().changes().stream().map(WatchEvent::new).toList())
                .forEachGroup(served, (group, events) -> deliver(group, events, to));
        deliverRecent(served, found.asked().meanwhile());
        served.forEach(this::place);
    }

    private void deliverRecent(List<Watcher> served, CatchUpBuffer meanwhile) {
        List<Watcher> near = served.stream()
                .filter(watcher -> watcher.next <= syncedTo && meanwhile.holdsAllFrom(watcher.next))
                .toList();
        if (!near.isEmpty()) {
            new EventBatch(meanwhile.events()).forEachGroup(near, (group, events) -> deliver(group, events, syncedTo));
        }
    }

    private void compacted(Watcher watcher, long compactRevision, String reason) {
        remove(watcher);
        watcher.stream.send(
                WatchResponse.newBuilder()
                        .setWatchId(watcher.id)
                        .setCanceled(true)
                        .setCancelReason(reason)
                        .setCompactRevision(compactRevision),
                0);
    }
}
