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
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The rule that decides when it is a participant's turn at a lock, a semaphore or a barrier. The rule lists the reads
 * that it needs, and decides from their results (a {@link QueueState}). It has no threads and no I/O.
 */
public interface AcquireRule {
    /**
     * Returns the reads that the decision needs. They include the values, because the decision depends on the keys'
     * leases, and etcd 3.7 omits the lease in a keys-only read.
     *
     * @param created the create revision of the participant's key, or 0 if the same transaction creates the key
     */
    List<Op> queueReads(long created);

    /** Whether a key that one of the reads has found belongs to a participant that matters for this turn. */
    boolean counts(KeyValue found);

    /** Decides what the participant does next, from the results of its reads. */
    Verdict decide(long created, QueueState queueState);

    /**
     * Selects the keys directly ahead of the participant's own, newest first.
     *
     * @param created as in {@link #queueReads}
     */
    static Op before(long created, KeyRange range, long count) {
        // Read one more key if this transaction creates the participant's own key, because that key may be in the range
        // too.
        int own = created == 0 ? 1 : 0;
        return Op.get(
                range.key(),
                GetOptions.DEFAULT
                        .range(range.end())
                        .createRevisions(0, Math.max(0, created - 1))
                        .sort(SortTarget.CREATE, SortOrder.DESCEND)
                        .limit(count + own));
    }

    /**
     * Returns the operations that wake other participants after this participant has waited and got its turn.
     *
     * @param key this participant's key
     */
    default List<Op> opsOnAcquire(ByteString key) {
        return List.of();
    }

    /**
     * Returns further operations for the transaction that deletes the participant's key.
     *
     * @param key this participant's key
     */
    default List<Op> opsOnRelease(ByteString key) {
        return List.of();
    }

    /** Describes what keeps the participant waiting, for the message of a timeout. */
    String timeoutReason();

    /** Returns the last part of a timeout's message, which names the current holder if the reads show one. */
    default String holder(long created, QueueState queueState) {
        return "";
    }

    /**
     * The state of the queue at one revision.
     *
     * @param reads the results of the reads of {@link AcquireRule#queueReads}
     */
    record QueueState(long revision, List<RangeResponse> reads) {
        /** Returns the participants that queued before this revision, the newest first. */
        List<KeyValue> before(long created, AcquireRule rule) {
            return reads.stream()
                    .flatMap(read -> read.getKvsList().stream())
                    .filter(each -> each.getCreateRevision() < created && rule.counts(each))
                    .sorted(Comparator.comparingLong(KeyValue::getCreateRevision)
                            .reversed())
                    .toList();
        }

        /** Whether a limit has truncated any of the reads. */
        boolean hasMore() {
            return reads.stream().anyMatch(RangeResponse::getMore);
        }

        /**
         * Describes the oldest participant of {@link #before} for a message. Omits its value, which may be a secret.
         */
        String oldestBefore(long created, AcquireRule rule) {
            List<KeyValue> before = before(created, rule);
            KeyValue oldest = before.get(before.size() - 1);
            return "; the holder has the key \"" + oldest.getKey().toStringUtf8() + "\" and the lease "
                    + Long.toHexString(oldest.getLease());
        }
    }

    /** What a participant does next. */
    sealed interface Verdict {}

    /** The participant's turn has come. */
    record Acquired() implements Verdict {}

    /**
     * Read again when one of the {@code keys} is deleted.
     *
     * @param watched a range that contains the keys
     */
    record AwaitDeletion(KeyRange watched, Set<ByteString> keys) implements Verdict {
        static AwaitDeletion of(KeyValue one) {
            return new AwaitDeletion(KeyRange.single(one.getKey()), Set.of(one.getKey()));
        }
    }

    /** Run a {@link WaiterScan}, since unrelated keys may have used up the limit of a read and hidden participants. */
    record ScanAllWaiters() implements Verdict {}

    /** Give up: the participants disagree about the recipe. */
    record Refuse(String why) implements Verdict {}

    /** Read again when this key is written or deleted. */
    record AwaitChange(ByteString key) implements Verdict {}

    /** Run the operation if the condition still holds, and then read again in any case. */
    record Change(Compare condition, Op step) implements Verdict {}
}
