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
 * Lets identical reads that wait at the same time share one response, so that a crowd of clients causes only a few scans.
 *
 * <p>A read joins once this member is up to date enough for it. It may then use a kept response in two cases:
 *
 * <ul>
 *   <li>The response comes from a view that was taken after the read joined. The read could have taken that view itself.
 *   <li>The response comes from the view that is still the newest one.
 * </ul>
 *
 * <p>A response is dropped when the last of the identical reads leaves. The threads that queue reads and the threads of
 * the read pool share this object, under its lock.
 */
final class SharedReads {
    /** The limit for the serialised size of all kept responses. A response with short keys takes four times that on the heap. */
    static final int MAX_BYTES = Math.max(4 << 20, MemoryPlan.ofThisProcess().reduced(8 << 20));

    private static final int OVERHEAD_BYTES = 1 << 10;

    /**
     * A response, and the view that it was read from.
     *
     * @param view may be closed, so only its metadata can be used
     * @param sequence what {@link SharedReads#sequence} returned before the view was taken
     * @param value null if the response is too long for memory
     */
    record Response(
            ReadView view,
            StalenessProvider.Proof proof,
            long sequence,
            @Nullable Object value) {
        long bytes() {
            return (long) OVERHEAD_BYTES + SizedResponse.sizeOf(value);
        }
    }

    private final Map<Object, Integer> members = new HashMap<>();

    /** The least recently used response comes first. */
    private final Map<Object, Response> responses = new LinkedHashMap<>(16, 0.75f, true);

    private long keptBytes;
    private long joins;

    /** @param key equal for reads that have the same response in the same view */
    synchronized Member join(Object key) {
        members.merge(key, 1, Integer::sum);
        return new Member(key, ++joins);
    }

    synchronized long sequence() {
        return joins;
    }

    private void forget(Object key) {
        Response old = responses.remove(key);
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
        Response find(ReadView newest) {
            Response kept;
            synchronized (SharedReads.this) {
                kept = responses.get(key);
            }
            return kept != null
                            && (kept.view().equals(newest)
                                    || (kept.sequence() >= joined && hasSameRules(kept.view(), newest)))
                    ? kept
                    : null;
        }

        /** Returns true if no identical read is waiting, so that keeping the response would be useless. */
        boolean isAlone() {
            synchronized (SharedReads.this) {
                return members.getOrDefault(key, 0) == 1;
            }
        }

        void offer(Response response) {
            long bytes = response.bytes();
            if (bytes > MAX_BYTES) {
                return;
            }
            synchronized (SharedReads.this) {
                forget(key);
                responses.put(key, response);
                keptBytes += bytes;
                while (keptBytes > MAX_BYTES) {
                    forget(responses.keySet().iterator().next());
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
