package io.lockstep.node.site.rules;

import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leading site from serving while one of its standbys may have been promoted.
 *
 * <p><b>Rule.</b> The site serves only while each registered standby has confirmed that this site leads, in response to
 * a poll that was sent less than one site lease ago. A standby that is being promoted first commits that it stops
 * confirming, and then waits for the length of the lease. So its last confirmation has expired before it accepts a
 * write.
 *
 * <p>The caller passes in the time. Any thread may call.
 */
public final class SiteLeaseFence {
    private final long leaseMillis;

    /** The last confirmation of each standby, by cluster id. Event loops write it, and clients' calls read it. */
    private final Map<Long, Confirmation> confirmations = new ConcurrentHashMap<>();

    private record Confirmation(long epoch, long askedNanos) {}

    /** @param leaseMillis 0 turns the fence off */
    public SiteLeaseFence(long leaseMillis) {
        this.leaseMillis = leaseMillis;
    }

    public boolean isOn() {
        return leaseMillis > 0;
    }

    /** Returns how long a promotion waits. It adds a tenth, because the clocks of two sites run at different rates. */
    public static long waitNanos(SiteRecord standby) {
        return TimeUnit.MILLISECONDS.toNanos(standby.getLeaseMillis() + standby.getLeaseMillis() / 10);
    }

    /**
     * Whether the standby's state counts as a confirmation: the standby follows this site, and would wait for this
     * site's lease to expire before it leads.
     */
    static boolean confirms(SiteState standby, SiteState here) {
        return standby.follows(here)
                && !standby.record().getPromoting()
                && standby.record().getLeaseMillis() >= here.fitness().getLeaseMillis();
    }

    /**
     * Returns why a site can't be registered as a standby; empty if it can. A standby that can't confirm this site's
     * lease would stop all writes here. Removing that standby would not help, because it would register again.
     */
    public static Optional<String> objection(SiteState here, SiteProbeResult probe) {
        SiteState standby = probe.site();
        if (standby == null) {
            return Optional.of(
                    "it runs with --site-lease, but can't reach this site to have its lease confirmed: " + probe.why());
        }
        return confirms(standby, here)
                ? Optional.empty()
                : Optional.of(
                        "it runs with --site-lease, but this site can't confirm that lease yet: it must follow that site, and have learned the lease");
    }

    /**
     * Records a standby's response to a poll.
     *
     * @param standby its state, from a linearizable read that was sent at {@code askedNanos}
     */
    public void onResponse(SiteState here, SiteState standby, long askedNanos) {
        List<Long> registered =
                here.record().getStandbysList().stream().map(Site::getClusterId).toList();
        if (confirms(standby, here)) {
            confirmations.put(standby.clusterId(), new Confirmation(here.epoch(), askedNanos));
        }
        confirmations.keySet().retainAll(registered);
    }

    /** Returns the first standby that has not confirmed this site's lease in time, or null if this site may serve. */
    public @Nullable Site unconfirmed(SiteRecord here, long nowNanos) {
        for (int i = 0; isOn() && i < here.getStandbysCount(); i++) {
            Confirmation last = confirmations.get(here.getStandbys(i).getClusterId());
            if (last == null
                    || last.epoch() != here.getEpoch()
                    || nowNanos - last.askedNanos() >= TimeUnit.MILLISECONDS.toNanos(leaseMillis)) {
                return here.getStandbys(i);
            }
        }
        return null;
    }
}
