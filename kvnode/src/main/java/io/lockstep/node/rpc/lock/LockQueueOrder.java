package io.lockstep.node.rpc.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.mvcc.RangeResult;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.site.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The oldest keys of one queue, which its waiters at this member share. Keys are stored by name and not by age, so
 * finding a waiter's predecessor takes a scan of the whole queue. This class makes one scan serve many turns.
 *
 * <p>A scan never becomes wrong: later keys are younger, and each remembered key is looked up before it is used. A
 * waiter that is younger than the scan waits for the youngest remembered key, and only then needs a new scan.
 */
final class LockQueueOrder {
    /** A scan remembers this many keys for each waiter, since other members have waiters too. */
    private static final int KEYS_PER_WAITER = 16;

    private final ByteString prefix;

    /** Updated by the threads that start and end waits, and read by the read pool. */
    private final AtomicInteger waiters = new AtomicInteger();

    /** Guards the next fields, which the read pool, the event loops and the watch thread use. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Oldest first. */
    private final List<KeyValue> known = new ArrayList<>();

    /** Every key that was created up to this revision, and still exists, is in {@link #known}. */
    private long completeRevision;

    /** The history that was scanned. In another one, the same revisions mean other keys. */
    private List<Timeline> timelines = List.of();

    LockQueueOrder(ByteString prefix) {
        this.prefix = prefix;
    }

    LockQueueOrder addWaiter() {
        waiters.incrementAndGet();
        return this;
    }

    /** Returns whether other waiters remain. */
    boolean removeWaiter() {
        return waiters.decrementAndGet() > 0;
    }

    /**
     * Returns a key that must be deleted before a waiter has its turn, or empty if the waiter is first.
     *
     * @param view must have the revision that created the waiter's key
     */
    Optional<ByteString> predecessor(long createRevision, ReadView view) {
        lock.lock();
        try {
            Optional<ByteString> older = knownPredecessor(createRevision, view);
            if (older.isPresent() || knowsAllBefore(createRevision, view)) {
                return older;
            }
            scan(view);
            return knownPredecessor(createRevision, view);
        } finally {
            lock.unlock();
        }
    }

    /** Returns true if one lookup shows that there is no {@link #predecessor}. Never scans, and never waits for a scan. */
    boolean isKnownToBeFirst(long createRevision, ReadView view) {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            return knowsAllBefore(createRevision, view)
                    && countOlder(createRevision) <= 1
                    && knownPredecessor(createRevision, view).isEmpty();
        } finally {
            lock.unlock();
        }
    }

    private boolean knowsAllBefore(long createRevision, ReadView view) {
        return completeRevision >= createRevision - 1
                && timelines.equals(view.site().getTimelinesList());
    }

    private Optional<ByteString> knownPredecessor(long createRevision, ReadView view) {
        for (int i = countOlder(createRevision) - 1; i >= 0; i--) {
            KeyValue older = known.get(i);
            RangeRequest same = LockWaitQueue.one(older.getKey())
                    .setMaxCreateRevision(older.getCreateRevision())
                    .setKeysOnly(true)
                    .build();
            if (!view.range(same).encodedKvs().isEmpty()) {
                return Optional.of(older.getKey());
            }
            known.remove(i);
        }
        return Optional.empty();
    }

    private int countOlder(long createRevision) {
        int low = 0;
        for (int high = known.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (known.get(middle).getCreateRevision() < createRevision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void scan(ReadView view) {
        RangeResult oldest = view.range(LockWaitQueue.oldest(prefix)
                .setLimit(KEYS_PER_WAITER * (waiters.get() + 1L))
                .setKeysOnly(true)
                .build());
        known.clear();
        known.addAll(oldest.toResponse().getKvsList());
        completeRevision = oldest.more() ? known.get(known.size() - 1).getCreateRevision() - 1 : view.revision();
        timelines = view.site().getTimelinesList();
    }
}
