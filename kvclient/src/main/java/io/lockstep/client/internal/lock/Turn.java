package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Compare;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import java.util.List;
import java.util.Set;

/**
 * What a participant of a lock, a semaphore or a barrier waits for. Decides by what it has read; has no threads and no
 * I/O.
 */
public interface Turn {
    /** The factor by which the depth grows when a look has found too many keys without a lease. */
    int DEEPER = 32;

    /** Bounds the size of an answer. */
    int MAX_DEPTH = DEEPER * DEEPER * DEEPER;

    /**
     * The reads that the decision needs. They include the values: whether a key has a lease decides about the lock, and etcd 3.7 does not
     * report that in a read of keys only.
     *
     * @param created the revision that created the participant's key; 0: the same transaction creates it
     * @param depth how many times more keys to read than are needed if all of them have a lease
     */
    List<Op> question(long created, int depth);

    /** The message for a look that is too deep. */
    static String tooMuchData(KeyRange range) {
        return "at least " + MAX_DEPTH + " keys without a lease are in the way, from \""
                + range.key().toStringUtf8() + "\" on: use a name that is not a prefix of your data";
    }

    /** Decides by what a look has found. */
    Verdict judge(long created, Look look);

    /**
     * Selects the keys next before the participant's own, the newest first.
     *
     * @param created as in {@link #question}
     */
    static GetOptions before(long created, KeyRange range, long count) {
        // A key that is created in the same transaction is the newest, and perhaps in the range.
        int own = created == 0 ? 1 : 0;
        return GetOptions.DEFAULT
                .range(range.end())
                .createRevisions(0, Math.max(0, created - 1))
                .sort(SortTarget.CREATE, SortOrder.DESCEND)
                .limit(count + own);
    }

    /**
     * What to do when the turn has come after a wait, so that others look again.
     *
     * @param key the participant's
     */
    default List<Op> announcement(ByteString key) {
        return List.of();
    }

    /**
     * What else to do in the transaction that deletes the participant's key.
     *
     * @param key the participant's
     */
    default List<Op> farewell(ByteString key) {
        return List.of();
    }

    /** What is the case until the turn comes, for the message of a wait that was too long. */
    String obstacle();

    /** Continues that message with who is in the way, if this look shows it. */
    default String holder(long created, Look look) {
        return "";
    }

    /**
     * The state at one revision.
     *
     * @param reads the answers to the question
     */
    record Look(long revision, List<RangeResponse> reads) {
        /** Only these take part. A key without a lease is data that happens to have the same prefix. */
        static List<KeyValue> leased(RangeResponse found) {
            return found.getKvsList().stream()
                    .filter(each -> each.getLease() != 0)
                    .toList();
        }

        /** Of the participants that the first read has found, those that are older, in its order. */
        List<KeyValue> before(long created) {
            return leased(reads.get(0)).stream()
                    .filter(each -> each.getCreateRevision() < created)
                    .toList();
        }

        /** Whether a limit has cut a read short. */
        boolean hasMore() {
            return reads.stream().anyMatch(RangeResponse::getMore);
        }

        /** Names the oldest of {@link #before}, for a message. Its value may be a secret. */
        String oldestBefore(long created) {
            List<KeyValue> before = before(created);
            KeyValue oldest = before.get(before.size() - 1);
            return (hasMore() ? "; one of them has" : "; the holder has") + " the key \""
                    + oldest.getKey().toStringUtf8() + "\" and the lease " + Long.toHexString(oldest.getLease());
        }
    }

    /** What follows from a look. */
    sealed interface Verdict {}

    /** The turn has come. */
    record Come() implements Verdict {}

    /**
     * Look again when one of these keys is deleted.
     *
     * @param watched contains them
     */
    record AwaitDeletion(KeyRange watched, Set<ByteString> keys) implements Verdict {}

    /** Look again with a greater depth: keys without a lease may hide participants in this range. */
    record LookDeeper(KeyRange range) implements Verdict {}

    /** Look again when this key is written or deleted. */
    record AwaitChange(ByteString key) implements Verdict {}

    /** Do this if the condition still holds, and look again in any case. */
    record Change(Compare condition, Op step) implements Verdict {}
}
