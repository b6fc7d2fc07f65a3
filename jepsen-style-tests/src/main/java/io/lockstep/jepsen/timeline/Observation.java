package io.lockstep.jepsen.timeline;

import java.util.List;

/**
 * One thing that the store's watch or a copy's link has seen. Times are seconds since the program's start. Copies are
 * numbered from 1, and the check is copy 0.
 */
public sealed interface Observation {
    double seconds();

    /** A put or a deletion in the store. It does not say who made it. */
    record Change(double seconds, long revision, Bytes key, Bytes value, long lease, boolean deleted)
            implements Observation {
        Change noLaterThan(double bound) {
            return new Change(Math.min(seconds, bound), revision, key, value, lease, deleted);
        }
    }

    /** The store's watch has missed the changes before this revision, because they were compacted. */
    record MissedChanges(double seconds, long revision) implements Observation {}

    record Compaction(double seconds, long revision) implements Observation {}

    /** Identifies a call by its copy and the {@link System#nanoTime} of its request. */
    record Call(int copy, long sentNanos) {}

    /**
     * A request that may put or delete these keys.
     *
     * @param atomicPuts the keys that it reads or compares in the same step as it puts them
     */
    record WriteSent(
            double seconds, Call call, List<KeyRange> puts, List<KeyRange> deletions, List<KeyRange> atomicPuts)
            implements Observation {}

    /** @param revisions those that the call has made; 0 stands for one that the response does not tell */
    record WriteAnswered(double seconds, Call call, List<Long> revisions, boolean delivered) implements Observation {}

    /**
     * @param revision the one at which the member has read, or 0 if that is unknown
     * @param beforeWrite whether its own transaction made that revision, but only after this read
     */
    record Read(double seconds, int copy, KeyRange keys, long revision, boolean serializable, boolean beforeWrite)
            implements Observation {}

    /** The transaction that made this revision had a condition, which was true. */
    record ConditionHeld(double seconds, long revision, String text) implements Observation {}

    /** @param revision the one at which the condition was false, or 0 if that is unknown */
    record TxnRefused(double seconds, int copy, long revision, Refusal refusal, boolean delivered)
            implements Observation {}

    /** @param unwritten the keys that the transaction would have written */
    record Refusal(String text, List<Bytes> unwritten, List<Bytes> compared) {}

    record LeaseGranted(double seconds, long lease) implements Observation {}

    record RenewalSent(double seconds, long lease) implements Observation {}

    /** @param lease 0 if the request was not decoded; the time is then that of its response */
    record RevocationSent(double seconds, int copy, long lease) implements Observation {}

    /** A member has answered a keep-alive with a TTL of 0. */
    record RenewalRefused(double seconds, int copy) implements Observation {}

    /** @param revision the first one that the watch can deliver */
    record WatchCreated(double seconds, int copy, KeyRange keys, long revision, boolean fromNow)
            implements Observation {}

    /** @param revision that of the last event, or 0 if the response could not be decoded */
    record WatchDelivered(double seconds, int copy, KeyRange keys, long revision) implements Observation {}

    record WatchCompacted(double seconds, int copy, KeyRange keys, long compactRevision) implements Observation {}
}
