package io.lockstep.node.site;

import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Stops writes at the lost site that the newest promotion replaced. That site may never have heard of this one, and
 * then would not check here when it returns ({@link SupersededCheck}). So while this site leads, each member polls the
 * lost site once a second and registers there. The lost site then checks here and finds the higher epoch.
 */
public final class FormerSource implements AutoCloseable {
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration ANSWER = Duration.ofSeconds(3);

    private final FollowedSite others;
    private final Introduction introduction;

    /** Only the clock thread uses this field. */
    private long askedNanos = System.nanoTime();

    /** The site that the client connects to. Only the clock thread uses this field. */
    private Site asked = Site.getDefaultInstance();

    /** The clock thread creates and closes the client. The thread that stops the node closes the last one. */
    private volatile @Nullable SourceClient client;

    private CompletableFuture<?> asking = CompletableFuture.completedFuture(null);

    /** Written by event loops, read by any thread. */
    private volatile String problem = "";

    public FormerSource(ThisSite self, FollowedSite others) {
        this.others = others;
        this.introduction = new Introduction(self, "both take writes, which nobody merges");
    }

    /** Called by the clock thread on each tick. */
    public void onTick(long nowNanos) {
        if (nowNanos - askedNanos < EVERY_NANOS || !asking.isDone()) {
            return;
        }
        askedNanos = nowNanos;
        SiteRecord site = others.record();
        Site lost = site.getRole() == Role.LEADS ? site.getFormerSource() : Site.getDefaultInstance();
        if (!lost.equals(asked)) {
            close();
            asked = lost;
            client = asked.getEndpointsCount() == 0 ? null : others.clientOf(asked.getEndpointsList());
        }
        SourceClient former = client;
        if (former == null) {
            problem = "";
            return;
        }
        asking = OtherSite.ask(former, ANSWER)
                .thenCompose(other -> tell(former, site, other))
                .exceptionally(failure -> {
                    problem = ""; // the site does not answer, so it is presumably still down
                    return null;
                });
    }

    private CompletableFuture<?> tell(SourceClient former, SiteRecord site, OtherSite other) {
        boolean writes = !other.etcd()
                && other.leads()
                && other.clusterId() == site.getFormerSource().getClusterId()
                && other.record().getEpoch() < site.getEpoch();
        if (!writes) {
            problem = "";
            return CompletableFuture.completedFuture(null);
        }
        return introduction.introduce(former, other.record()).thenRun(() -> {
            String why = introduction.refusal();
            problem = why.isEmpty()
                    ? ""
                    : OtherSite.name(site.getFormerSource())
                            + " runs again and takes writes as well, which nobody merges"
                            + " (it does not let this site register: " + why
                            + "). Stop it, or have it follow this site";
        });
    }

    /**
     * Returns a one-line warning if the lost site accepts writes again and refuses to register this site; otherwise an
     * empty string.
     */
    public String problem() {
        return problem;
    }

    @Override
    public void close() {
        SourceClient last = client;
        if (last != null) {
            last.close();
        }
    }
}
