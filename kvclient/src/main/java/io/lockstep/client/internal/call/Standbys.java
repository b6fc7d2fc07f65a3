package io.lockstep.client.internal.call;

import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.Endpoint;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Which endpoints belong to a site that follows another one, as far as answers have shown. Calls that need the site that
 * leads ask the other endpoints first. A client of a single cluster never hears of a standby, and then this class
 * decides nothing.
 *
 * <p>After a switch from site A to site B, A refuses a write and names B's endpoints, and so they are asked next. If the
 * client knows them by other names, it asks the rest of A, and then those that it has known as standbys for longest,
 * which are B's. Written and read by all threads that make calls and by the event loop.
 */
final class Standbys {
    private static final long LEADS = -1;

    private final List<Slot> slots;
    /** By endpoint: the number of the answer that showed it to be a standby; 0: nothing is known; or {@link #LEADS}. */
    private final AtomicLongArray shown;

    private final AtomicLong answers = new AtomicLong();

    Standbys(List<Slot> slots) {
        this.slots = slots;
        this.shown = new AtomicLongArray(slots.size());
    }

    /** Whether no endpoint has ever been one. */
    boolean isUnknown() {
        return answers.get() == 0;
    }

    boolean contains(int slot) {
        return shown.get(slot) > 0;
    }

    /**
     * Has refused what only a site that leads can do.
     *
     * @param text of the refusal, which may name the endpoints of the site that leads
     */
    void refused(int slot, String text) {
        shown.set(slot, answers.incrementAndGet());
        Set<String> words = Set.copyOf(
                List.of(text.replace("http://", "").replace("https://", "").split("[\\s,]+")));
        for (int other = 0; other < slots.size(); other++) {
            if (other != slot && words.contains(slots.get(other).endpoint().toString())) {
                shown.set(other, LEADS);
            }
        }
    }

    /** Has answered a call. */
    void answered(int slot, Object answer) {
        ResponseHeader header = header(answer);
        if (header == null) {
            return;
        }
        if (!header.getStandby()) {
            shown.set(slot, LEADS);
        } else if (!contains(slot)) {
            shown.set(slot, answers.incrementAndGet());
        }
    }

    static boolean isOfStandby(Object answer) {
        ResponseHeader header = header(answer);
        return header != null && header.getStandby();
    }

    /** Null: a standby gives such answers too, and does not say what it is. */
    private static @Nullable ResponseHeader header(Object answer) {
        return answer instanceof RangeResponse range
                ? range.getHeader()
                : answer instanceof TxnResponse txn
                        ? txn.getHeader()
                        : answer instanceof PutResponse put
                                ? put.getHeader()
                                : answer instanceof DeleteRangeResponse deletion ? deletion.getHeader() : null;
    }

    /**
     * The endpoint to ask for what only a site that leads can do.
     *
     * @param first of equal ones, this one or the next after it is taken
     * @param asked come after all others
     */
    int best(int first, List<Endpoint> asked, long nowNanos) {
        int best = first;
        for (int step = 1; step < slots.size(); step++) {
            int other = (first + step) % slots.size();
            int difference = Integer.compare(rank(other, asked, nowNanos), rank(best, asked, nowNanos));
            if (difference < 0 || (difference == 0 && shown.get(other) < shown.get(best))) {
                best = other;
            }
        }
        return best;
    }

    /** The lower the better. */
    private int rank(int slot, List<Endpoint> asked, long nowNanos) {
        int left = slots.get(slot).nearness().isLeftAlone(nowNanos) ? 1 : 0;
        return (asked.contains(slots.get(slot).endpoint()) ? 2 : 0) + left;
    }
}
