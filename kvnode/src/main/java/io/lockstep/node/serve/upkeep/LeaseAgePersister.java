package io.lockstep.node.serve.upkeep;

import com.google.common.collect.AbstractIterator;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.proto.site.SiteRecord;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Saves the ages of leases with long TTLs to a file, and restores them after a restart. The <em>age</em> of a lease is
 * the time since its grant or last renewal. Without this class, a lease with a TTL of one month would never expire in a
 * cluster that is restarted every week.
 *
 * <p>A saved age is valid only for the specific grant and renewal that it was measured for. It is also valid only
 * within one <em>epoch</em>, the period in which one site is the leading site. The epoch matters because a site that
 * takes over the leading role restarts the TTLs of all leases without incrementing their renewal counts.
 *
 * <p>The clock thread calls this class. The thread that writes the file fetches the ages one page at a time.
 */
public final class LeaseAgePersister {
    /** A shorter lease gets its full TTL after a restart, which gives its holder time to reconnect. */
    private static final long MIN_TTL_SECONDS = TimeUnit.HOURS.toSeconds(1);

    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** With many leases, the ages are saved less often, which bounds the bytes written in a day. */
    private static final long NANOS_PER_LEASE = TimeUnit.SECONDS.toNanos(1);

    /** Each lease is stored as its epoch, id, TTL, grant, renewal count and age. */
    private static final int NUMBERS_PER_LEASE = 6;

    private final LeaseClock leases;
    private final RetentionAgeFile notes;
    private final long startNanos;
    private final RampUpSchedule schedule = new RampUpSchedule();

    /** Written by the writing thread, read by the clock thread. */
    private volatile long periodNanos = PERIOD_NANOS;
    /** Written by the clock thread, read by the writing thread. */
    private volatile SiteRecord site;

    /**
     * Whether the file is still that of the previous process. It is read again before the first save, because the log
     * replay has restored the newest leases by then. Used only by the writing thread.
     */
    private boolean inherited = true;

    public LeaseAgePersister(LeaseClock leases, RetentionAgeFile notes, SiteRecord site) {
        this.leases = leases;
        this.notes = notes;
        this.startNanos = leases.nowNanos();
        this.site = site;
        resume();
    }

    public void onTick(long nowNanos, SiteRecord site) {
        this.site = site;
        if (schedule.isDue(nowNanos, periodNanos)) {
            notes.writePages(this::ages);
        }
    }

    private void resume() {
        notes.readRecords(NUMBERS_PER_LEASE, note -> {
            SiteRecord now = site;
            if (now.getRole() == SiteRecord.Role.LEADS && note.get() == now.getEpoch()) {
                leases.backdate(new Lease(note.get(), note.get(), note.get(), note.get()), startNanos - note.get());
            }
        });
    }

    private Iterator<long[]> ages() {
        if (inherited) {
            resume();
            inherited = false;
        }
        return new AgePages(site);
    }

    /** The ages of the long leases, in pages that are never empty. */
    private final class AgePages extends AbstractIterator<long[]> {
        private final long epoch;
        private int below;
        private long count;

        AgePages(SiteRecord site) {
            this.epoch = site.getEpoch();
            this.below = site.getRole() == SiteRecord.Role.LEADS ? leases.leases() : 0;
        }

        @Override
        protected long @Nullable [] computeNext() {
            LongStream.Builder page = LongStream.builder();
            long before = count;
            while (below > 0 && count == before) {
                below = leases.scanAges(below, (lease, ageNanos) -> add(page, lease, ageNanos));
            }
            if (count > before) {
                return page.build().toArray();
            }
            periodNanos = Math.max(PERIOD_NANOS, NANOS_PER_LEASE * count);
            return endOfData();
        }

        private void add(LongStream.Builder page, Lease lease, long ageNanos) {
            if (lease.ttlSeconds() >= MIN_TTL_SECONDS) {
                LongStream.of(epoch, lease.id(), lease.ttlSeconds(), lease.grant(), lease.renewals(), ageNanos)
                        .forEach(page);
                count++;
            }
        }
    }
}
