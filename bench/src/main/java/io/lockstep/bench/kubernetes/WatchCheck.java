package io.lockstep.bench.kubernetes;

import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.bench.load.LoadFailedException;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that a watcher gets one event for each acknowledged write, in order and with the previous value. A write's
 * response and its event may arrive in either order. An event is missed once the watcher has passed its revision, by a
 * later event or by a progress notification.
 */
final class WatchCheck {
    private final String path;
    private final NavigableSet<Long> unmatchedWrites = new TreeSet<>();
    private final Set<Long> unmatchedEvents = new HashSet<>();
    private long revision;
    private long matched;

    WatchCheck(String path) {
        this.path = path;
    }

    void acknowledged(long writeRevision) {
        unmatchedWrites.add(writeRevision);
        match();
    }

    void received(WatchResponse response) {
        require(!response.getCanceled(), "was canceled at revision", revision);
        for (Event event : response.getEventsList()) {
            long modRevision = event.getKv().getModRevision();
            require(modRevision > revision, "got a late or repeated event of revision", modRevision);
            require(event.hasPrevKv() || event.getKv().getVersion() == 1, "lacks prev_kv at revision", modRevision);
            unmatchedEvents.add(modRevision);
            revision = modRevision;
        }
        if (response.getEventsCount() == 0 && !response.getCreated()) {
            revision = Math.max(revision, response.getHeader().getRevision());
        }
        match();
    }

    private void match() {
        while (!unmatchedWrites.isEmpty() && unmatchedWrites.first() <= revision) {
            long write = unmatchedWrites.removeFirst();
            require(unmatchedEvents.remove(write), "missed the event of revision", write);
            matched++;
        }
    }

    private void require(boolean condition, String problem, long atRevision) {
        if (!condition) {
            throw new LoadFailedException("the watcher of " + path + " " + problem + " " + atRevision);
        }
    }

    /** Returns the revision up to which the watcher is known to have all events. */
    long revision() {
        return revision;
    }

    /** Returns the number of writes whose event has arrived. */
    long matched() {
        return matched;
    }

    boolean isComplete() {
        return unmatchedWrites.isEmpty() && unmatchedEvents.isEmpty();
    }
}
