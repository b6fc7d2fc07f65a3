package io.lockstep.jepsen.client;

import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.EventLog.Change;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reconstructs a node's log of changes without a watch, by reading its state at old revisions. The history must not be
 * compacted.
 *
 * <p>This class walks back from the newest version of each key: the state just before a version's revision holds the
 * previous version. Any revision that this leaves unexplained is a delete, or a change of a key that was deleted later.
 * So the highest unexplained revision is always a delete. Comparing the keys before and after that revision finds the
 * deleted version, and the walk continues from there.
 */
public final class EventLogReconstructor {
    private final NodeClient node;
    private final TreeMap<Long, List<Change>> found = new TreeMap<>();

    private EventLogReconstructor(NodeClient node) {
        this.node = node;
    }

    /** @throws io.grpc.StatusRuntimeException if the node does not answer */
    public static EventLog read(NodeClient node) {
        return new EventLogReconstructor(node).read();
    }

    private EventLog read() {
        Response newest = node.everythingAt(0);
        long last = newest.revision();
        // Each key's walk is a chain of reads, so the walks of different keys run in parallel.
        Parallel.each(newest.versions(), version -> walkBack(version).forEach(this::add));
        for (long revision = last; revision > 1; revision--) {
            if (!found.containsKey(revision)) {
                findDeletes(revision);
            }
        }
        List<Change> all = new ArrayList<>();
        found.values().forEach(all::addAll);
        return new EventLog(all, last);
    }

    private synchronized void add(Change change) {
        found.computeIfAbsent(change.revision(), revision -> new ArrayList<>()).add(change);
    }

    private List<Change> walkBack(KeyVersion newest) {
        List<Change> changes = new ArrayList<>();
        Optional<KeyVersion> version = Optional.of(newest);
        while (version.isPresent()) {
            KeyVersion now = version.get();
            changes.add(new Change(now.modRevision(), now.key(), now));
            // The filter prevents an endless loop if a faulty node returns the same version again.
            version = now.modRevision() > 2 && now.version() > 1
                    ? node.stateAt(now.key(), now.modRevision() - 1)
                            .filter(older -> older.modRevision() < now.modRevision())
                    : Optional.empty();
        }
        return changes;
    }

    private void findDeletes(long revision) {
        Map<String, KeyVersion> before = new HashMap<>();
        node.everythingAt(revision - 1).versions().forEach(version -> before.put(version.key(), version));
        node.everythingAt(revision).versions().forEach(version -> before.remove(version.key()));
        for (KeyVersion gone : before.values()) {
            add(new Change(revision, gone.key(), null));
            walkBack(gone).forEach(this::add);
        }
    }
}
