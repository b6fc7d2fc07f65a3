package io.lockstep.node.serve.upkeep;

import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.proto.site.SiteRecord;
import java.nio.LongBuffer;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Saves the ages of long leases, and restores them after a restart. Otherwise a lease of a month would never expire in
 * a cluster that is restarted every week. The clock thread calls it.
 *
 * <p>An age is valid only for one renewal of one grant, and for one epoch of a leading site. The epoch matters because
 * a site that begins to lead restarts the TTL of all leases without counting a renewal.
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
    private final RetentionAgeStore notes;
    private final long startNanos;
    private final RampUpSchedule schedule = new RampUpSchedule();
    private long periodNanos = PERIOD_NANOS;
    /**
     * The ages that the previous process saved. They are kept until the first save, because the log replay has restored
     * the newest leases by then.
     */
    private long[] inherited;

    public LeaseAgePersister(LeaseClock leases, RetentionAgeStore notes, SiteRecord site) {
        this.leases = leases;
        this.notes = notes;
        this.startNanos = leases.nowNanos();
        this.inherited = notes.read();
        resume(site);
    }

    public void onTick(long nowNanos, SiteRecord site) {
        if (schedule.isDue(nowNanos, periodNanos)) {
            resume(site);
            inherited = new long[0];
            long[] ages = site.getRole() == SiteRecord.Role.LEADS ? ages(site.getEpoch()) : new long[0];
            periodNanos = Math.max(PERIOD_NANOS, NANOS_PER_LEASE * (ages.length / NUMBERS_PER_LEASE));
            notes.write(ages);
        }
    }

    private void resume(SiteRecord site) {
        LongBuffer note = LongBuffer.wrap(inherited);
        while (site.getRole() == SiteRecord.Role.LEADS
                && note.remaining() >= NUMBERS_PER_LEASE
                && note.get() == site.getEpoch()) {
            leases.backdate(new Lease(note.get(), note.get(), note.get(), note.get()), startNanos - note.get());
        }
    }

    private long[] ages(long epoch) {
        LongStream.Builder note = LongStream.builder();
        leases.forEachAge(Integer.MAX_VALUE, (lease, ageNanos) -> {
            if (lease.ttlSeconds() >= MIN_TTL_SECONDS) {
                note.add(epoch)
                        .add(lease.id())
                        .add(lease.ttlSeconds())
                        .add(lease.grant())
                        .add(lease.renewals())
                        .add(ageNanos);
            }
        });
        return note.build().toArray();
    }
}
