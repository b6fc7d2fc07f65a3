package io.lockstep.jepsen.history;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a client asked for. Written values are unique in a run: checkers identify writes by them. */
public sealed interface Action {

    /** The key, or the prefix of a scan. */
    String key();

    /** Returns the keys and values that this action puts if it takes effect. */
    default Map<String, String> puts() {
        return Map.of();
    }

    /** Returns the value that each key must have for this action to take effect. An empty value means an absent key. */
    default Map<String, Optional<String>> conditions() {
        return Map.of();
    }

    /** Returns the action's name in reports and history files. */
    String name();

    /** Returns whether this action can change the store. */
    default boolean mutates() {
        return false;
    }

    /**
     * Returns how stale the response may be. A read at an old revision is linearizable: its member must be up to date.
     */
    default Consistency consistency() {
        return Consistency.LINEARIZABLE;
    }

    /** A read of one key. */
    record Read(String key, Consistency consistency) implements Action {
        @Override
        public String name() {
            return switch (consistency) {
                case LINEARIZABLE -> "read";
                case STALE -> "stale-read";
                case BOUNDED -> "bounded-read";
                case BOUNDED_HERE -> "bounded-here-read";
                case SESSION -> "session-read";
            };
        }
    }

    /** A read of one key in the state of an older revision. */
    record ReadAt(String key, long atRevision) implements Action {
        @Override
        public String name() {
            return "read-at";
        }
    }

    /** A compaction of all history before a revision. */
    record Compact(long revision) implements Action {
        @Override
        public String key() {
            return "";
        }

        @Override
        public String name() {
            return "compact";
        }
    }

    /** A read of one key in a state that has at least the given revision. */
    record ReadSince(String key, long minRevision) implements Action {
        @Override
        public Consistency consistency() {
            return Consistency.STALE;
        }

        @Override
        public String name() {
            return "revision-read";
        }
    }

    /** A read of every key with a prefix. */
    record Scan(String key, Consistency consistency) implements Action {
        @Override
        public String name() {
            return consistency == Consistency.LINEARIZABLE ? "scan" : "stale-scan";
        }
    }

    /** A put. */
    record Write(String key, String value, Ack ack) implements Action {
        /** Creates a write that a quorum acknowledges. */
        public Write(String key, String value) {
            this(key, value, Ack.QUORUM);
        }

        @Override
        public Map<String, String> puts() {
            return Map.of(key, value);
        }

        @Override
        public String name() {
            return switch (ack) {
                case ACCEPTED -> "write-accepted";
                case QUORUM -> "write";
                case ALL -> "write-all";
            };
        }

        @Override
        public boolean mutates() {
            return true;
        }
    }

    /**
     * A transaction: put the value if the key holds the expected one, else read the key.
     *
     * @param expected null: the key must be absent
     */
    record CompareAndSet(String key, @Nullable String expected, String value) implements Action {
        @Override
        public Map<String, String> puts() {
            return Map.of(key, value);
        }

        @Override
        public Map<String, Optional<String>> conditions() {
            return Map.of(key, Optional.ofNullable(expected));
        }

        @Override
        public String name() {
            return "cas";
        }

        @Override
        public boolean mutates() {
            return true;
        }
    }

    /**
     * A transaction over several keys. If every condition holds, it makes all puts at one revision. Otherwise it reads
     * all its keys.
     */
    record Transact(Map<String, Optional<String>> conditions, Map<String, String> puts) implements Action {
        public Transact {
            conditions = Collections.unmodifiableSortedMap(new TreeMap<>(conditions));
            puts = Collections.unmodifiableSortedMap(new TreeMap<>(puts));
        }

        /** Returns the keys of the conditions and the puts, sorted. */
        public SortedSet<String> keys() {
            SortedSet<String> keys = new TreeSet<>(conditions.keySet());
            keys.addAll(puts.keySet());
            return keys;
        }

        @Override
        public String key() {
            return keys().first();
        }

        @Override
        public String name() {
            return "txn";
        }

        @Override
        public boolean mutates() {
            return true;
        }
    }

    /** A delete of one key. */
    record Delete(String key) implements Action {
        @Override
        public String name() {
            return "delete";
        }

        @Override
        public boolean mutates() {
            return true;
        }
    }

    /**
     * Puts and deletions of shared keys, at one revision. The response has the versions that they replaced.
     *
     * @param deletes without puts, these keys must be neighbours, because they are deleted as one range
     * @param awaitsSites whether the write is sent with {@code ack=sites}
     */
    record Replace(Map<String, String> puts, List<String> deletes, boolean awaitsSites) implements Action {
        public Replace {
            puts = Collections.unmodifiableSortedMap(new TreeMap<>(puts));
            deletes = deletes.stream().sorted().toList();
        }

        @Override
        public String key() {
            return puts.isEmpty() ? deletes.get(0) : puts.keySet().iterator().next();
        }

        @Override
        public String name() {
            if (awaitsSites) {
                return "shared-sites";
            }
            return puts.isEmpty() ? "shared-delete" : isOnePut() ? "shared-put" : "shared-txn";
        }

        public boolean isOnePut() {
            return puts.size() == 1 && deletes.isEmpty();
        }

        @Override
        public boolean mutates() {
            return true;
        }
    }

    /** A read of the conflicts of all keys with a prefix. */
    record ListConflicts(String key) implements Action {
        @Override
        public String name() {
            return "conflicts";
        }
    }

    /**
     * The resolution of a conflict, which succeeds if the key still has exactly these versions.
     *
     * @param value null to delete the key
     */
    record Resolve(
            String key,
            List<ConflictingVersion> replaces,
            @Nullable String value) implements Action {
        public Resolve {
            replaces = List.copyOf(replaces);
        }

        @Override
        public Map<String, String> puts() {
            return value == null ? Map.of() : Map.of(key, value);
        }

        @Override
        public String name() {
            return "resolve";
        }

        @Override
        public boolean mutates() {
            return true;
        }
    }

    /** A query of how far a site lags behind its peer in a shared prefix. The response's staleness bounds the lag. */
    record AskLag(String key) implements Action {
        @Override
        public String name() {
            return "lag";
        }
    }
}
