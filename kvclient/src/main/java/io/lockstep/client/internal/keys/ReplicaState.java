package io.lockstep.client.internal.keys;

import com.google.protobuf.ByteString;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.Found;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Replica;
import io.lockstep.client.WatchEvent;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The keys of a {@link Replica}, and the proof of their age. Its replica locks it and passes in the time.
 *
 * <p>The proof: a linearizable read that is sent at time t returns the cluster's newest revision r. Every write that was
 * acknowledged before t has a revision of at most r. So when the watch has delivered all changes up to r, the copy contains
 * everything that was acknowledged before t.
 */
final class ReplicaState {
    private final NavigableMap<ByteString, KeyValue> keys =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    private long clusterId;
    private long revision;
    private long provenNanos;

    /** What the newest read returned, until the copy is there; 0: it is. */
    private long awaitedRevision;

    private long awaitedSinceNanos;

    /** @param askedNanos when the linearizable read was sent */
    void load(Found all, long fromClusterId, long askedNanos) {
        keys.clear();
        all.forEach(each -> keys.put(each.keyBytes(), each));
        clusterId = fromClusterId;
        revision = all.served().revision();
        provenNanos = askedNanos;
        awaitedRevision = 0;
    }

    void apply(WatchEvent change) {
        if (change.deleted()) {
            keys.remove(change.keyValue().keyBytes());
        } else {
            keys.put(change.keyValue().keyBytes(), change.keyValue());
        }
    }

    /** All changes up to this revision are applied. */
    void reached(long upTo) {
        revision = Math.max(revision, upTo);
        if (awaitedRevision > 0 && revision >= awaitedRevision) {
            provenNanos = awaitedSinceNanos;
            awaitedRevision = 0;
        }
    }

    /**
     * A linearizable read has returned.
     *
     * @param revisionThen of the copy when the read was sent
     * @return false: the cluster is another one or has lost changes, as after a restore, so the copy must be loaded again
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

    /** Whether the watch has yet to deliver what the newest read has seen. */
    boolean isAwaiting() {
        return awaitedRevision > 0;
    }

    long revision() {
        return revision;
    }

    long ageNanos(long nowNanos) {
        return nowNanos - provenNanos;
    }

    Optional<KeyValue> find(ByteString key) {
        return Optional.ofNullable(keys.get(key));
    }

    List<KeyValue> list() {
        return List.copyOf(keys.values());
    }
}
