package io.lockstep.node.site;

import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends the writes of the site that the newest promotion has replaced. That site may never have heard of this one, and so not ask here
 * when it runs again ({@link SupersededCheck}). So each member of this site looks for it once a second, and introduces this site. From then on
 * the other one asks, and finds the higher epoch.
 */
public final class FormerSource implements AutoCloseable {
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration ANSWER = Duration.ofSeconds(3);

    private final FollowedSite others;
    private final Introduction introduction;

    /** The clock's thread only. */
    private long askedNanos = System.nanoTime();

    /** The clock's thread only: whom the client is for. */
    private Site asked = Site.getDefaultInstance();

    /** Written by the clock's thread, which also closes it; read by the one that closes the node. */
    private volatile @Nullable SourceClient client;

    private CompletableFuture<?> asking = CompletableFuture.completedFuture(null);

    /** Written by event loops, read by any thread. */
    private volatile String problem = "";

    public FormerSource(ThisSite self, FollowedSite others) {
        this.others = others;
        this.introduction = new Introduction(self, "both take writes, which nobody merges");
    }

    /** The node's clock, every few milliseconds. */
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
                    problem = ""; // it is lost, as far as is known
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

    /** One line for people, if that site takes writes as well. Empty: it does not, as far as is known. */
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
