package io.lockstep.node.serve.expiry;

import io.lockstep.node.state.lease.Lease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;

/**
 * Tracks when each lease expires: one TTL after this member applied its grant or last renewal, on its own
 * {@link LeaseClock}. So a new leader may expire a lease late, by as much as it lagged, but never early. A lease loaded
 * after a restart or from a snapshot gets its full TTL again, unless this member has already seen the same renewal; see
 * {@link #backdate}.
 *
 * <p>Not thread-safe; the caller passes in the time. There is one entry per lease, so the replicated lease table bounds
 * the size.
 */
final class LeaseDeadlines {
    /** Caps a TTL at a time that is never reached in practice, so that time differences fit in a long. */
    private static final long FAR_NANOS = TimeUnit.DAYS.toNanos(50 * 365);

    /** How long to wait before reporting an overdue lease again, so that its expiry can be applied first. */
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Map<Long, Entry> entries = new HashMap<>();
    /** The leases, ordered by when to check them next. A renewal does not move a lease, so its check may be early. */
    private final NavigableSet<Entry> queue =
            new TreeSet<>(Comparator.comparing((Entry entry) -> entry.lookAt).thenComparing(entry -> entry.lease.id()));

    /** A time on the monotonic clock, which may overflow. */
    private record Moment(long nanos) implements Comparable<Moment> {
        @Override
        public int compareTo(Moment other) {
            return Long.signum(nanos - other.nanos);
        }
    }

    private static final class Entry {
        private Lease lease;
        private long begunNanos;
        private Moment lookAt;

        Entry(Lease lease, long begunNanos) {
            this.lease = lease;
            this.begunNanos = begunNanos;
            this.lookAt = end();
        }

        Moment end() {
            long ttlNanos = TimeUnit.SECONDS.toNanos(lease.ttlSeconds());
            return new Moment(begunNanos + Math.min(ttlNanos, FAR_NANOS));
        }

        long remainingNanos(long nowNanos) {
            return Math.max(0, TimeUnit.SECONDS.toNanos(lease.ttlSeconds()) - (nowNanos - begunNanos));
        }
    }

    /** See {@link io.lockstep.node.state.lease.LeaseListener#loaded}. */
    void loaded(List<Lease> all, long nowNanos) {
        Map<Long, Entry> before = new HashMap<>(entries);
        entries.clear();
        queue.clear();
        for (Lease lease : all) {
            Entry known = before.get(lease.id());
            add(known != null && known.lease.equals(lease) ? known : new Entry(lease, nowNanos));
        }
    }

    private void add(Entry entry) {
        entries.put(entry.lease.id(), entry);
        queue.add(entry);
    }

    /** Starts the TTL of a lease that was just granted or renewed. */
    void begins(Lease lease, long nowNanos) {
        Entry known = entries.get(lease.id());
        if (known != null) {
            // The lease keeps its place in the queue; its next check finds the later expiry time.
            known.lease = lease;
            known.begunNanos = nowNanos;
        } else {
            add(new Entry(lease, nowNanos));
        }
    }

    /** Records that this grant or renewal was already applied at an earlier time, by a former process or the leader. */
    void backdate(Lease lease, long begunNanos) {
        Entry known = entries.get(lease.id());
        if (known != null && known.lease.equals(lease) && begunNanos - known.begunNanos < 0) {
            queue.remove(known);
            add(new Entry(lease, begunNanos));
        }
    }

    /** Leaves no lease more than its TTL, after the clock was set back to before its grant or renewal. */
    void capAtTtl(long nowNanos) {
        entries.values().stream()
                .filter(entry -> nowNanos - entry.begunNanos < 0)
                .toList()
                .forEach(entry -> backdate(entry.lease, nowNanos));
    }

    /** Visits the leases that are checked next, each with the time since its grant or last renewal. */
    void forEachAge(int most, long nowNanos, ObjLongConsumer<Lease> visitor) {
        queue.stream().limit(most).forEach(entry -> visitor.accept(entry.lease, nowNanos - entry.begunNanos));
    }

    void ended(long id) {
        Entry known = entries.remove(id);
        if (known != null) {
            queue.remove(known);
        }
    }

    /**
     * Returns leases whose TTL has passed, in the order in which their checks were due. A lease that is still overdue a
     * second later is returned again.
     *
     * @param most how many to return at most
     */
    List<Lease> overdue(int most, long nowNanos) {
        Moment now = new Moment(nowNanos);
        List<Lease> found = new ArrayList<>();
        while (found.size() < most && !queue.isEmpty() && queue.first().lookAt.compareTo(now) <= 0) {
            Entry entry = queue.first();
            queue.remove(entry);
            Moment end = entry.end();
            boolean over = end.compareTo(now) <= 0;
            if (over) {
                found.add(entry.lease);
            }
            entry.lookAt = over ? new Moment(nowNanos + AGAIN_NANOS) : end;
            queue.add(entry);
        }
        return found;
    }

    /** Whether this lease still exists, has not been renewed in the meantime, and is past its TTL. */
    boolean isOverdue(Lease lease, long nowNanos) {
        Entry entry = entries.get(lease.id());
        return entry != null && entry.lease.equals(lease) && entry.end().compareTo(new Moment(nowNanos)) <= 0;
    }

    /** The lease's remaining time, never negative; empty if there is no such lease. */
    OptionalLong remainingNanos(long id, long nowNanos) {
        Entry entry = entries.get(id);
        return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.remainingNanos(nowNanos));
    }

    /** Sorts lease ids by remaining time, shortest first. Leases that do not exist count as having no time left. */
    List<Long> byEnd(List<Long> ids, long nowNanos) {
        ToLongFunction<Long> remaining = id -> {
            Entry entry = entries.get(id);
            return entry == null ? 0 : entry.remainingNanos(nowNanos);
        };
        return ids.stream()
                .sorted(Comparator.comparingLong(remaining).thenComparing(id -> id))
                .toList();
    }

    int size() {
        return entries.size();
    }
}
