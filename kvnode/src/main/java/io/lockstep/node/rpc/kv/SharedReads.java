package io.lockstep.node.rpc.kv;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.rpc.response.SizedResponse;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets equal reads that wait at the same time share one answer.
 *
 * <p>A read joins after it has passed its barrier. It may use an answer whose view was taken after it joined, because it
 * could have taken that view itself. It may also use an answer from the view that is still the newest. So a herd
 * needs few scans, even while writes replace the view. An answer is forgotten when the last equal read leaves.
 *
 * <p>The lock is between the threads that queue reads and those of the read pool.
 */
final class SharedReads {
    /** The serialised size of all answers that are kept. On the heap, one of short keys takes four times as much. */
    static final int MAX_BYTES = Math.max(4 << 20, MemoryPlan.ofThisProcess().reduced(8 << 20));

    private static final int OVERHEAD_BYTES = 1 << 10;

    /**
     * An answer and where it is from.
     *
     * @param view may be closed, so only its metadata can be used
     * @param sequence what {@link SharedReads#sequence} returned before the view was taken
     * @param value null if the answer is too long for memory
     */
    record Answer(
            ReadView view,
            StalenessProvider.Proof proof,
            long sequence,
            @Nullable Object value) {
        long bytes() {
            return (long) OVERHEAD_BYTES + SizedResponse.sizeOf(value);
        }
    }

    private final Map<Object, Integer> members = new HashMap<>();

    /** The least recently used comes first. */
    private final Map<Object, Answer> answers = new LinkedHashMap<>(16, 0.75f, true);

    private long keptBytes;
    private long joins;

    /** @param key equal for reads that have the same answer in the same view */
    synchronized Member join(Object key) {
        members.merge(key, 1, Integer::sum);
        return new Member(key, ++joins);
    }

    synchronized long sequence() {
        return joins;
    }

    private void forget(Object key) {
        Answer old = answers.remove(key);
        keptBytes -= old == null ? 0 : old.bytes();
    }

    /** One waiting read. */
    final class Member {
        private final Object key;
        private final long joined;

        private Member(Object key, long joined) {
            this.key = key;
            this.joined = joined;
        }

        /** @param newest the view by which the read's permission was checked */
        @Nullable
        Answer find(ReadView newest) {
            Answer kept;
            synchronized (SharedReads.this) {
                kept = answers.get(key);
            }
            return kept != null
                            && (kept.view().equals(newest)
                                    || (kept.sequence() >= joined && hasSameRules(kept.view(), newest)))
                    ? kept
                    : null;
        }

        /** Whether no equal read could use this one's answer. */
        boolean isAlone() {
            synchronized (SharedReads.this) {
                return members.getOrDefault(key, 0) == 1;
            }
        }

        void offer(Answer answer) {
            long bytes = answer.bytes();
            if (bytes > MAX_BYTES) {
                return;
            }
            synchronized (SharedReads.this) {
                forget(key);
                answers.put(key, answer);
                keptBytes += bytes;
                while (keptBytes > MAX_BYTES) {
                    forget(answers.keySet().iterator().next());
                }
            }
        }

        void leave() {
            synchronized (SharedReads.this) {
                if (members.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1) == null) {
                    forget(key);
                }
            }
        }
    }

    /** Whether a read that passes the checks of one view also passes those of the other. */
    private static boolean hasSameRules(ReadView one, ReadView other) {
        return one.permissions().revision() == other.permissions().revision()
                && one.permissions().enabled() == other.permissions().enabled()
                && one.site().equals(other.site());
    }
}
