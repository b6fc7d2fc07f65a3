package io.lockstep.client.internal.keys;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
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
 *
 * <p>A cluster that was wiped and filled again may have the same id and a higher revision. So each of those reads also
 * samples another key of the copy. In one history, a key that has not changed since r is the same in both. If the copy
 * is empty, the read asks for the range's first key, which must have been created after the copy's revision.
 */
final class LocalReplicaState {
    /** Larger values are left out of a sample, to keep the read small. */
    private static final int MAX_SAMPLED_VALUE_BYTES = 1024;

    private final NavigableMap<ByteString, KeyValue> keys =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    private long clusterId;
    private long revision;
    private long provenNanos;

    /** The revision that the latest linearizable read returned, or 0 once the copy has reached it. */
    private long awaitedRevision;

    private long awaitedSinceNanos;

    private ByteString sampledKey = ByteString.EMPTY;
    private @Nullable Sample sample;

    /** What the cluster had for a key at a revision. */
    private record Sample(ByteString key, Optional<KeyValue> found, boolean hasValue, long revision) {
        boolean matches(KeyValue copy) {
            return found.filter(stored -> stored.modRevision() == copy.modRevision()
                            && stored.version() == copy.version()
                            && (!hasValue || stored.valueBytes().equals(copy.valueBytes())))
                    .isPresent();
        }
    }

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
        sample = null;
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
     * Records the response to a linearizable read.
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

    /** Whether the first key of the range proves that a copy which was empty at this revision has another history. */
    static boolean contradictsEmptyCopy(Found first, long emptyAtRevision) {
        return first.first()
                .filter(key -> key.createRevision() <= emptyAtRevision)
                .isPresent();
    }

    /** Returns the read of the next key to sample. It is empty if the copy has no keys. */
    Optional<RangeRequest> nextSample() {
        return Optional.ofNullable(keys.higherEntry(sampledKey))
                .or(() -> Optional.ofNullable(keys.firstEntry()))
                .map(next -> {
                    sampledKey = next.getKey();
                    return RangeRequest.newBuilder()
                            .setKey(sampledKey)
                            .setKeysOnly(next.getValue().valueBytes().size() > MAX_SAMPLED_VALUE_BYTES)
                            .build();
                });
    }

    void sampled(RangeRequest request, Found found) {
        sample = new Sample(
                request.getKey(),
                found.first(),
                !request.getKeysOnly(),
                found.served().revision());
    }

    /** Whether the latest sample proves that the copy comes from another history, so that it must be reloaded. */
    boolean contradictsSample() {
        if (sample == null || revision < sample.revision()) {
            return false;
        }
        KeyValue copy = keys.get(sample.key());
        return copy != null && copy.modRevision() <= sample.revision() && !sample.matches(copy);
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
