package io.lockstep.node.site.source;

import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteLeaseFence;
import io.lockstep.node.site.rules.SiteProbeResult;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.SiteEndpoints;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the clients for other sites. It holds one for the source that the replicated record names, and creates
 * others on demand. The source is the site that this one follows, or that has superseded it.
 */
public final class RemoteSiteClients implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteSiteClients.class);

    private final SiteAccess access;
    private final EventLoops loops;
    private final LongAdder receivedBytes = new LongAdder();
    private final StandbyRegistration registration = new StandbyRegistration();

    /** Written by the apply thread, read by any other. */
    private volatile SiteRecord record = SiteRecord.getDefaultInstance();

    /** Written by the apply thread, read by any other. */
    private volatile @Nullable SourceClient client;

    /** When this member first saw a pending promotion. Written by the apply thread, read by any other. */
    private volatile long promotingNanos;

    public RemoteSiteClients(SiteAccess access, EventLoops loops) {
        this.access = access;
        this.loops = loops;
    }

    /**
     * Updates the record, and replaces the client if the source has changed. Called once at startup, then by the apply
     * thread for each new view.
     */
    public void onRecord(SiteRecord now) {
        if (now == record) {
            return;
        }
        List<String> endpoints = sourceEndpoints(now);
        boolean sameSource = endpoints.equals(sourceEndpoints(record));
        if (now.getPromoting() && !record.getPromoting()) {
            promotingNanos = System.nanoTime();
        }
        record = now;
        if (!sameSource) {
            SourceClient old = client;
            client = endpoints.isEmpty() ? null : connect(endpoints);
            closeLater(old);
        }
    }

    /** A site follows at the addresses that it has accepted, but has only discovered those of a site that superseded it. */
    private List<String> sourceEndpoints(SiteRecord of) {
        List<String> endpoints = SiteEndpoints.current(of.getSource());
        return of.getRole() == Role.FOLLOWS ? endpoints : usable(endpoints, of);
    }

    /** Returns the endpoints that this node may call, among those that another site has advertised or named. */
    public List<String> usable(List<String> discovered) {
        return usable(discovered, record);
    }

    private List<String> usable(List<String> discovered, SiteRecord of) {
        if (of.getRole() == Role.FOLLOWS) {
            return SourceClient.policy(access, of.getSource().getEndpointsList())
                    .usable(discovered);
        }
        // No address of an operator shows whether TLS is wanted, so a password gets it wherever a site offers it.
        return SourceClient.policy(access, List.of())
                .usable(access.user().isPresent() ? TlsPolicy.preferTls(discovered) : discovered);
    }

    private @Nullable SourceClient connect(List<String> endpoints) {
        try {
            return clientOf(endpoints);
        } catch (IllegalArgumentException e) {
            LOG.error("the other site can't be asked: {}", e.getMessage());
            return null;
        }
    }

    /**
     * Closes the client on an event loop. Closing fails open calls, whose callbacks must not run on the apply thread.
     */
    private void closeLater(@Nullable SourceClient old) {
        if (old != null) {
            loops.any().execute(old::close);
        }
    }

    public StandbyRegistration registration() {
        return registration;
    }

    public EndpointDiscovery newDiscovery() {
        return new EndpointDiscovery(access, loops);
    }

    /** Creates a client for any other site. The caller closes it. */
    public SourceClient clientOf(List<String> endpoints) {
        return new SourceClient(endpoints, access, loops, receivedBytes);
    }

    /** Asks the source for its state. */
    public CompletableFuture<SiteProbeResult> probeSource(SiteRecord known, Duration timeout) {
        List<String> endpoints = SiteEndpoints.current(known.getSource());
        return client().map(source -> SiteStatusProbe.probe(source, endpoints, timeout))
                .orElseGet(() -> sourceEndpoints(known).isEmpty()
                        ? skipped(endpoints)
                        : CompletableFuture.completedFuture(SiteProbeResult.NOBODY));
    }

    /** Asks a site whose endpoints this one has discovered for its state. Fails as {@link #withClient} does. */
    public CompletableFuture<SiteProbeResult> probe(List<String> discovered, Duration timeout) {
        List<String> endpoints = usable(discovered);
        return endpoints.isEmpty()
                ? skipped(discovered)
                : withClient(endpoints, other -> SiteStatusProbe.probe(other, endpoints, timeout));
    }

    private static CompletableFuture<SiteProbeResult> skipped(List<String> endpoints) {
        return CompletableFuture.completedFuture(
                endpoints.isEmpty()
                        ? SiteProbeResult.NOBODY
                        : new SiteProbeResult(SiteProbeResult.Reachability.SILENT, null, TlsPolicy.skipped(endpoints)));
    }

    /** Asks all these sites at once. The future never fails. */
    public CompletableFuture<List<SiteProbeResult>> probeAll(List<Site> sites, Duration timeout) {
        List<CompletableFuture<SiteProbeResult>> probes = sites.stream()
                .map(site ->
                        probe(SiteEndpoints.current(site), timeout).exceptionally(invalid -> SiteProbeResult.NOBODY))
                .toList();
        return CompletableFuture.allOf(probes.toArray(CompletableFuture[]::new))
                .thenApply(done -> probes.stream().map(CompletableFuture::join).toList());
    }

    /**
     * Makes calls to any other site, and closes the connection afterwards.
     *
     * @return fails with SITE_REFUSED if an endpoint is invalid
     */
    public <T> CompletableFuture<T> withClient(
            List<String> endpoints, Function<SourceClient, CompletableFuture<T>> calls) {
        SourceClient other;
        try {
            other = clientOf(endpoints);
        } catch (IllegalArgumentException e) {
            return RemoteSiteDescriptions.refused(String.valueOf(e.getMessage()));
        }
        return calls.apply(other).whenComplete((response, failure) -> other.close());
    }

    /** Whether a promotion is pending, and has waited long enough for the source's site lease to expire. */
    public boolean hasWaitedForLease() {
        SiteRecord now = record;
        return now.getPromoting() && System.nanoTime() - promotingNanos >= SiteLeaseFence.waitNanos(now);
    }

    /** Returns this site's record as of the newest view. */
    public SiteRecord record() {
        return record;
    }

    /**
     * Returns the client for the source, or empty if the record names no usable source. Don't keep the client: it is
     * replaced when the source changes.
     */
    public Optional<SourceClient> client() {
        return Optional.ofNullable(client);
    }

    /** Returns the bytes received from other sites since this node started. */
    public long receivedBytes() {
        return receivedBytes.sum();
    }

    @Override
    public void close() {
        SourceClient last = client;
        if (last != null) {
            last.close();
        }
    }
}
