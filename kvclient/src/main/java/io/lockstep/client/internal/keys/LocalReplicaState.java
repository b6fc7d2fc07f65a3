package io.lockstep.client.internal.keys;

import com.google.protobuf.ByteString;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.Found;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Replica;
import io.lockstep.client.WatchEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a {@link Replica}, and the proof of their age. {@link LocalReplicaUpdater} holds the lock and passes in the time.
 *
 * <p>The proof: a linearizable read that is sent at time t returns the cluster's newest revision r. Every write that
 * was acknowledged before t has a revision of at most r. So when the watch has delivered all changes up to r, the copy
 * contains everything that was acknowledged before t.
 */
final class LocalReplicaState {
    private final NavigableMap<ByteString, KeyValue> keys =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    private long clusterId;
    private long revision;
    private long provenNanos;

    /** The revision that the latest linearizable read returned, or 0 once the copy has reached it. */
    private long awaitedRevision;

    private long awaitedSinceNanos;

    /**
     * Replaces the keys.
     *
     * @param askedNanos when the linearizable read was sent
     * @return the differences, ordered by revision. A deletion has the revision of the read, since its own is not known
     */
    List<WatchEvent> load(Found all, long fromClusterId, long askedNanos) {
        clusterId = fromClusterId;
        revision = all.served().revision();
        provenNanos = askedNanos;
        awaitedRevision = 0;
        NavigableMap<ByteString, KeyValue> old = new TreeMap<>(keys);
        keys.clear();
        List<WatchEvent> differences = new ArrayList<>();
        for (KeyValue now : all) {
            keys.put(now.keyBytes(), now);
            KeyValue before = old.remove(now.keyBytes());
            if (!now.equals(before)) {
                differences.add(change(now, false, before));
            }
        }
        old.forEach((key, before) ->
                differences.add(change(new KeyValue(key, ByteString.EMPTY, 0, revision, 0, 0), true, before)));
        differences.sort(Comparator.comparingLong(WatchEvent::revision));
        return differences;
    }

    /** Applies the change, and returns it with the key's previous state in the copy. */
    WatchEvent apply(WatchEvent change) {
        KeyValue now = change.keyValue();
        KeyValue before = change.deleted() ? keys.remove(now.keyBytes()) : keys.put(now.keyBytes(), now);
        return change(now, change.deleted(), before);
    }

    private static WatchEvent change(KeyValue now, boolean deleted, @Nullable KeyValue before) {
        return new WatchEvent(now, deleted, Optional.ofNullable(before));
    }

    /** Records that all changes up to this revision are applied. */
    void reached(long upTo) {
        revision = Math.max(revision, upTo);
        if (awaitedRevision > 0 && revision >= awaitedRevision) {
            provenNanos = awaitedSinceNanos;
            awaitedRevision = 0;
        }
    }

    /**
     * Records the answer to a linearizable read.
     *
     * @param revisionThen the copy's revision when the read was sent
     * @return false if the copy must be reloaded, because the cluster was replaced or has lost changes, as after a
     *     restore
     */
    boolean newest(ResponseHeader header, long revisionThen, long askedNanos) {
        if (header.getClusterId() != clusterId || header.getRevision() < revisionThen) {
            return false;
        }
        awaitedRevision = header.getRevision();
        awaitedSinceNanos = askedNanos;
        reached(revision);
        return true;
    }

    /** Whether the copy has yet to reach the revision of the latest linearizable read. */
    boolean isAwaiting() {
        return awaitedRevision > 0;
    }

    long revision() {
        return revision;
    }

    long ageNanos(long nowNanos) {
        return revision == 0 ? Long.MAX_VALUE : nowNanos - provenNanos;
    }

    Optional<KeyValue> find(ByteString key) {
        return Optional.ofNullable(keys.get(key));
    }

    List<KeyValue> list() {
        return List.copyOf(keys.values());
    }
}
