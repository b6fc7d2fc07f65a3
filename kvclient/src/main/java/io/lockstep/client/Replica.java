package io.lockstep.client;

import io.lockstep.client.internal.keys.ReplicaFeed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A copy, in this process's memory, of all keys that begin with a prefix. It follows their changes, whole revisions at a time.
 * Reading it needs no network and never fails: while the cluster can't be reached, the copy stays as it is, and its
 * {@link #age} grows. It continues by itself, also after a compaction or when the cluster was restored from a backup.
 *
 * <p>Thread safe. Each copy costs one small linearizable read a second, which proves its age.
 */
public final class Replica implements AutoCloseable {
    private final ReplicaFeed feed;

    Replica(ReplicaFeed feed) {
        this.feed = feed;
    }

    /** The value as text; empty: the copy does not have the key. */
    public Optional<String> getString(String key) {
        return find(key).map(KeyValue::value);
    }

    /** One key; empty: the copy does not have it. */
    public Optional<KeyValue> find(String key) {
        return feed.find(key);
    }

    /** The value of one key, decoded at each call; empty: the copy does not have the key. */
    public <V> Optional<V> find(String key, Codec<V> codec) {
        return find(key).map(found -> found.value(codec));
    }

    /** All keys in their order, as of one revision. */
    public List<KeyValue> list() {
        return feed.list();
    }

    /** The copy contains every write that was acknowledged at least this long ago. Below about a second while all is well. */
    public Duration age() {
        return feed.age();
    }

    /** The copy contains all changes up to this revision. */
    public long revision() {
        return feed.revision();
    }

    /**
     * Waits until the copy contains this revision, such as that of an own write. Blocks.
     *
     * @return false: it does not after this time, or the thread was interrupted
     */
    public boolean awaitRevision(long revision, Duration timeout) {
        return feed.awaitRevision(revision, timeout);
    }

    /** Why the copy could not follow at its latest attempt; empty: it could. */
    public Optional<ClientException> failure() {
        return feed.failure();
    }

    /** Ends the updates. What the copy has can still be read. */
    @Override
    public void close() {
        feed.close();
    }
}
