package io.lockstep.client.internal.call;

import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.write.BatchResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which endpoints belong to a standby site, as far as their responses have shown. Calls that need the leading site
 * try the other endpoints first. A client of a single cluster never meets a standby, and then this class has no effect.
 *
 * <p>After a switch from site A to site B, A refuses a write and names B's endpoints, which are tried next. If the
 * client knows B's endpoints by other names, it first tries A's other endpoints. Then it tries the endpoints that were
 * marked as standbys longest ago, which are B's. The calling threads and the event loop share this state.
 */
final class StandbyEndpointTracker {
    private static final long LEADS = -1;

    private final List<EndpointChannel> channels;
    /**
     * For each endpoint: the sequence number of the response that showed it to be a standby, or 0 if nothing is known, or
     * {@link #LEADS}.
     */
    private final AtomicLongArray shown;

    private final AtomicLong responses = new AtomicLong();

    StandbyEndpointTracker(List<EndpointChannel> channels) {
        this.channels = channels;
        this.shown = new AtomicLongArray(channels.size());
    }

    /** Whether no endpoint has ever answered as a standby. */
    boolean isUnknown() {
        return responses.get() == 0;
    }

    boolean contains(int slot) {
        return shown.get(slot) > 0;
    }

    boolean leads(int slot) {
        return shown.get(slot) == LEADS;
    }

    /**
     * Records that the endpoint has refused a call because it is a standby.
     *
     * @param text the error text, which may name the endpoints of the leading site
     */
    void refused(int slot, String text) {
        shown.set(slot, responses.incrementAndGet());
        Set<String> words = Set.copyOf(
                List.of(text.replace("http://", "").replace("https://", "").split("[\\s,]+")));
        for (int other = 0; other < channels.size(); other++) {
            if (other != slot && words.contains(channels.get(other).endpoint().toString())) {
                shown.set(other, LEADS);
            }
        }
    }

    /** Records the role that the header of a successful response shows. */
    void answered(int slot, Object response) {
        ResponseHeader header = header(response);
        if (header == null) {
            return;
        }
        if (!header.getStandby()) {
            shown.set(slot, LEADS);
        } else if (!contains(slot)) {
            shown.set(slot, responses.incrementAndGet());
        }
    }

    static boolean isFromStandby(Object response) {
        ResponseHeader header = header(response);
        return header != null && header.getStandby();
    }

    /** Returns the response's header, or null for types of responses whose header does not show the site's role. */
    static @Nullable ResponseHeader header(Object response) {
        if (response instanceof BatchResponse batch) {
            return batch.getHeader();
        }
        return response instanceof RangeResponse range
                ? range.getHeader()
                : response instanceof TxnResponse txn
                        ? txn.getHeader()
                        : response instanceof PutResponse put
                                ? put.getHeader()
                                : response instanceof DeleteRangeResponse deletion ? deletion.getHeader() : null;
    }

    /**
     * Returns the index of the best endpoint for a call that needs the leading site.
     *
     * @param first where the search starts; among equally good endpoints, the first from here wins
     * @param asked the endpoints that the call has tried, which rank last
     */
    int best(int first, List<Endpoint> asked, long nowNanos) {
        int best = first;
        for (int step = 1; step < channels.size(); step++) {
            int other = (first + step) % channels.size();
            int difference = Integer.compare(rank(other, asked, nowNanos), rank(best, asked, nowNanos));
            if (difference < 0 || (difference == 0 && shown.get(other) < shown.get(best))) {
                best = other;
            }
        }
        return best;
    }

    /** Ranks an endpoint. The lowest rank wins. */
    private int rank(int slot, List<Endpoint> asked, long nowNanos) {
        int left = channels.get(slot).latency().isAvoided(nowNanos) ? 1 : 0;
        return (asked.contains(channels.get(slot).endpoint()) ? 2 : 0) + left;
    }
}
