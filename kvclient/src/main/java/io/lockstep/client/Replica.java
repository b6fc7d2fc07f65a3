package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import io.lockstep.client.internal.keys.LocalReplicaUpdater;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An in-memory copy of all keys with a prefix. It follows their changes, and applies each revision atomically. Reading
 * it needs no network and never fails: while the cluster can't be reached, the copy stays as it is, and its
 * {@link #age} grows. It recovers by itself, also after a compaction or when the cluster was restored from a backup.
 * If the cluster was wiped and filled again, the replica reloads once it finds one of its keys changed; it checks one a
 * second.
 *
 * <p>Thread safe. Each replica costs one small linearizable read a second, which proves its age.
 */
public final class Replica implements AutoCloseable {
    private final LocalReplicaUpdater updater;

    Replica(LocalReplicaUpdater updater) {
        this.updater = updater;
    }

    /**
     * Returns the value of a key. It is empty if the copy does not have the key.
     *
     * @param key the whole key, as the keyspace knows it: {@code config/greeting} in the replica of {@code config/}
     * @throws IllegalArgumentException if the key does not have the replica's prefix
     */
    public Optional<String> get(String key) {
        return find(key).map(KeyValue::value);
    }

    /**
     * Returns the value of a key as one of your own types, decoded at each call. It is empty if the copy does not have
     * the key.
     */
    public <V> Optional<V> get(String key, Codec<V> codec) {
        requireNonNull(codec, "codec");
        return find(key).map(found -> found.value(codec));
    }

    /** Returns a key with its revisions and its lease. It is empty if the copy does not have the key. */
    public Optional<KeyValue> find(String key) {
        return updater.find(key);
    }

    /** Returns all keys in their order, as of one revision. */
    public List<KeyValue> list() {
        return updater.list();
    }

    /**
     * Adds a listener for the changes that the copy applies from now on. It gets each change once and in order, with
     * the {@linkplain WatchEvent#previous previous value}. By then the copy contains the change, and perhaps later
     * changes. To miss nothing, add the listener first and read the copy afterwards.
     *
     * <p>When the copy is loaded, for the first time or again after a compaction or a restore, the listener gets the
     * differences: one event for each key that is new, changed or gone.
     *
     * <p>The listeners of a replica share one thread, which they may block. If they fall 4 MiB behind, the copy waits
     * for them, and its {@link #age} grows. A listener's exceptions go to the thread's uncaught exception handler.
     */
    public Registration onChange(Consumer<WatchEvent> listener) {
        return updater.onChange(listener);
    }

    /**
     * Returns whether the keys have been loaded. Only a {@linkplain Keyspace#replicaInBackground background replica} is
     * returned before its keys are loaded.
     */
    public boolean isLoaded() {
        return revision() > 0;
    }

    /**
     * Blocks until the keys are loaded.
     *
     * @return false if the timeout has passed, the replica was closed, or the thread was interrupted
     */
    public boolean awaitLoaded(Duration timeout) {
        return awaitRevision(1, timeout);
    }

    /**
     * Returns how stale the copy may be: it contains every write that was acknowledged at least this long ago. That is
     * about a second or less while all is well, and {@link Long#MAX_VALUE} nanoseconds before the keys are loaded.
     */
    public Duration age() {
        return updater.age();
    }

    /** Returns the revision up to which the copy contains all changes. It is 0 before the keys are loaded. */
    public long revision() {
        return updater.revision();
    }

    /**
     * Blocks until the copy contains this revision, such as that of your own write.
     *
     * @return false if the timeout has passed, the replica was closed, or the thread was interrupted
     */
    public boolean awaitRevision(long revision, Duration timeout) {
        requireNonNull(timeout, "timeout");
        return updater.awaitRevision(revision, timeout);
    }

    /** Returns why the latest attempt to load or update the copy has failed. It is empty if that attempt succeeded. */
    public Optional<ClientException> failure() {
        return updater.failure();
    }

    /** Returns the prefix and the revision, but none of the keys. */
    @Override
    public String toString() {
        return "Replica[prefix=" + updater.prefix() + ", revision=" + revision() + "]";
    }

    /** Stops the updates and the notifications. The copy can still be read. */
    @Override
    public void close() {
        updater.close();
    }
}
