package io.lockstep.node.site;

import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops this site's writes if another site has taken over while it was down or partitioned. Each member polls the
 * standbys before its first write, and once a second. While none of them is reachable, this site keeps accepting
 * writes, which may have to be discarded later.
 */
public final class SupersededCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SupersededCheck.class);
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** How long the first write waits for the standbys to answer. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final ThisSite self;
    private final FollowedSite others;
    private final LongFunction<? extends CompletableFuture<?>> catchUp;

    /** This field and the next three are guarded by this: the clock thread and writers both start polls. */
    private final Map<Site, SourceClient> clients = new HashMap<>();

    private long askedNanos = System.nanoTime();
    private @Nullable CompletableFuture<Void> asking;
    private boolean closed;

    /** Whether the check before the first write is done. Set by the thread that completes it, read by all writers. */
    private volatile boolean checked;

    /**
     * @param catchUp takes a deadline, and completes once this member has applied everything committed before the call;
     *     fails without a leader. Only then is the member's list of standbys current
     */
    public SupersededCheck(ThisSite self, FollowedSite others, LongFunction<? extends CompletableFuture<?>> catchUp) {
        this.self = self;
        this.others = others;
        this.catchUp = catchUp;
    }

    /**
     * Runs the write. This member's first writes wait until it has caught up with the log, and then up to 2 s for the
     * standbys to answer.
     */
    public <T> CompletableFuture<T> write(long deadlineNanos, Supplier<CompletableFuture<T>> write) {
        if (checked) {
            return write.get();
        }
        return catchUp.apply(deadlineNanos).thenCompose(there -> ask()).thenCompose(answered -> {
            checked = true;
            return write.get();
        });
    }

    /** Called by the clock thread on each tick. */
    public void onTick(long nowNanos) {
        synchronized (this) {
            if (nowNanos - askedNanos < EVERY_NANOS) {
                return;
            }
            askedNanos = nowNanos;
        }
        var unused = ask();
    }

    /** Polls all standbys, or joins the poll that is already in flight. */
    private synchronized CompletableFuture<Void> ask() {
        if (asking == null || asking.isDone()) {
            SiteRecord site = self.record();
            List<Site> standbys = site.getRole() == Role.LEADS ? site.getStandbysList() : List.of();
            clients.entrySet().removeIf(known -> {
                boolean gone = !standbys.contains(known.getKey());
                if (gone) {
                    known.getValue().close();
                }
                return gone;
            });
            asking = CompletableFuture.allOf(standbys.stream()
                            .filter(standby -> !closed)
                            .map(standby -> ask(site, standby))
                            .toArray(CompletableFuture[]::new))
                    .completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        }
        return asking;
    }

    private CompletableFuture<?> ask(SiteRecord site, Site standby) {
        SourceClient client = clients.computeIfAbsent(standby, named -> others.clientOf(named.getEndpointsList()));
        return client.status(PATIENCE)
                .thenCompose(status -> {
                    OtherSite other = OtherSite.of(status);
                    Site successor = other.leads() ? standby : other.record().getSource();
                    return other.supersedes(self.clusterId(), site.getEpoch())
                            ? giveWay(site, successor, other.record().getEpoch())
                            : CompletableFuture.completedFuture(null);
                })
                .exceptionally(failure -> {
                    LOG.debug("{} was not heard: {}", OtherSite.name(standby), OtherSite.reason(failure));
                    return null;
                });
    }

    private CompletableFuture<?> giveWay(SiteRecord site, Site successor, long epoch) {
        LOG.warn(
                "{} has taken over from this site (epoch {}): this site takes no more writes",
                OtherSite.name(successor),
                epoch);
        FollowSource superseded =
                FollowSource.newBuilder().setSource(successor).setEpoch(epoch).build();
        Command.Builder command = Command.newBuilder()
                .setByCluster(true)
                .setSetSite(ThisSite.changeOf(site).setSuperseded(superseded));
        return self.log().propose(command, System.nanoTime() + PATIENCE.toNanos());
    }

    @Override
    public synchronized void close() {
        closed = true;
        clients.values().forEach(SourceClient::close);
        clients.clear();
    }
}
