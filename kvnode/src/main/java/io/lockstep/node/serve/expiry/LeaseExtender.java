package io.lockstep.node.serve.expiry;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends leases while their holders cannot renew them. {@link OutageDetector} and {@link ReconnectGrace} decide when
 * an extension is needed. This class supplies their input, applies their decisions to the {@code LeaseClock}, and logs
 * and counts the extensions. It also sends this member's observations to the other members, because any of them may
 * become the next leader.
 *
 * <p>The clock thread calls this class periodically.
 */
public final class LeaseExtender {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseExtender.class);

    static final String COMMIT_PENDING = "lease-commit-pending";
    static final String CROWD_WAITS = "lease-crowd-waits";

    /** Shorter outages are counted but not logged, because with very slow disks every commit is an outage. */
    private static final long MIN_LOGGED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LeaseClock clock;
    private final LeaseCluster cluster;
    private final OutageDetector outages;
    private final ReconnectGrace reconnects = new ReconnectGrace();
    private final RepeatedNotice commitPending;
    private final RepeatedNotice crowdWaits;

    /** Written by the clock thread, read by the one that serves the metrics, as is the next field. */
    private final AtomicLong outagesTotal = new AtomicLong();

    private final AtomicLong crowdGracesTotal = new AtomicLong();
    private long currentOutageNanos;
    private boolean inCrowdGrace;

    LeaseExtender(LeaseClock clock, LeaseCluster cluster, Duration heartbeatInterval, long nowNanos) {
        this.clock = clock;
        this.cluster = cluster;
        this.outages = new OutageDetector(heartbeatInterval, nowNanos);
        this.commitPending = new RepeatedNotice(cluster, COMMIT_PENDING, nowNanos);
        this.crowdWaits = new RepeatedNotice(cluster, CROWD_WAITS, nowNanos);
    }

    /** Extends the leases by any new outage, and returns the length of that outage. */
    long onTick(LogProgress progress, long nowNanos) {
        long outageNanos = outages.observe(progress, commitPending.holdsElsewhere(nowNanos), nowNanos);
        commitPending.sendIf(outages.leadsWithoutProgress(nowNanos) && clock.leases() > 0, 0, nowNanos);
        clock.extend(outageNanos, Math.max(outages.graceNanos(nowNanos), crowdGraceNanos(outageNanos, nowNanos)));
        reportOutage(outageNanos);
        return outageNanos;
    }

    private long crowdGraceNanos(long outageNanos, long nowNanos) {
        boolean waitsHere = cluster.hasWaitingCrowd(nowNanos);
        long waitNanos = waitsHere ? cluster.crowdWaitNanos() : 0;
        crowdWaits.sendIf(waitsHere, waitNanos, nowNanos);
        reconnects.onWait(Math.max(waitNanos, crowdWaits.takeLargestValue()));
        boolean waits = waitsHere || crowdWaits.holdsElsewhere(nowNanos);
        // On the leases' clock, so that an outage does not use up the grace.
        long graceNanos = reconnects.observe(
                cluster.reachableVoters(), waits, clock.takeOverdueRenewed(), clock.nowNanos() - outageNanos);
        reportCrowd(graceNanos > 0 && clock.leases() > 0, waitsHere);
        return graceNanos;
    }

    private void reportCrowd(boolean inGrace, boolean waitsHere) {
        if (inGrace && !inCrowdGrace) {
            crowdGracesTotal.incrementAndGet();
            LOG.info(
                    "leases expire later for now: a crowd of clients is connecting to {} member",
                    waitsHere ? "this" : "another");
        } else if (!inGrace && inCrowdGrace) {
            LOG.info("leases expire on time again: the grace for a crowd of clients is over");
        }
        inCrowdGrace = inGrace;
    }

    private void reportOutage(long outageNanos) {
        currentOutageNanos += clock.leases() > 0 ? outageNanos : 0;
        if (outageNanos > 0 || currentOutageNanos == 0) {
            return;
        }
        outagesTotal.incrementAndGet();
        if (currentOutageNanos >= MIN_LOGGED_NANOS) {
            LOG.info(
                    "leases did not age for {} ms, in which this member saw no working leader",
                    TimeUnit.NANOSECONDS.toMillis(currentOutageNanos));
        }
        currentOutageNanos = 0;
    }

    public long outagesTotal() {
        return outagesTotal.get();
    }

    public long crowdGracesTotal() {
        return crowdGracesTotal.get();
    }
}
