package io.lockstep.harness.cluster;

import io.lockstep.client.ClientException;
import io.lockstep.harness.network.InterSiteLink;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/**
 * A second cluster, and the link between it and the first one. It follows the first one revision by revision, unless
 * the two {@linkplain SharingSitePair share prefixes}.
 */
public final class StandbySite implements AutoCloseable {
    private static final int NODES = 3;
    private static final String LOGS = "standby";
    private static final String PEER_LOGS = "b";
    private static final int RETRY_MILLIS = 200;

    private final Cluster source;
    private final Cluster cluster;
    private final InterSiteLink siteLink;

    private StandbySite(Cluster source, Cluster cluster, InterSiteLink siteLink) {
        this.source = source;
        this.cluster = cluster;
        this.siteLink = siteLink;
    }

    /** @param source the cluster to follow; its network must be up */
    static StandbySite start(Cluster source, Cluster.Spec spec) throws IOException {
        Cluster cluster = Cluster.start(
                spec.features().contains(ClusterFeature.SHARING)
                        ? new Cluster.Spec(
                                spec.kind(),
                                spec.nodes(),
                                spec.logFolder().resolve(PEER_LOGS),
                                Set.of(ClusterFeature.CLOCKS))
                        : new Cluster.Spec(spec.kind(), NODES, spec.logFolder().resolve(LOGS), Set.of()));
        try {
            return new StandbySite(
                    source,
                    cluster,
                    InterSiteLink.between(source.resources(), source.size(), cluster.resources(), cluster.size()));
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    public Cluster cluster() {
        return cluster;
    }

    public InterSiteLink siteLink() {
        return siteLink;
    }

    /** Makes the standby follow its source, and waits until it has caught up. Reports a problem if it does not. */
    ProblemList follow(Duration timeout) {
        ProblemList missing = cluster.health().awaitReady(timeout);
        long deadline = System.nanoTime() + timeout.toNanos();
        while (missing.isEmpty()) {
            try {
                cluster.siteAdmin().ask(client -> client.sites().follow(source.endpoints(), false));
                return cluster.health().awaitReads(timeout);
            } catch (ClientException e) {
                boolean ended = cluster.nodes().stream().noneMatch(cluster::isAlive);
                if (ended || System.nanoTime() - deadline > 0) {
                    return ProblemList.of("the standby does not follow: " + e.getMessage());
                }
                Wait.millis(RETRY_MILLIS);
            }
        }
        return missing;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
