package io.lockstep.spring;

import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Reports {@link ReachabilityCheck} through the health API of Spring Boot 4. */
final class Boot4HealthIndicator extends AbstractHealthIndicator {
    private final ReachabilityCheck cluster;

    Boot4HealthIndicator(ReachabilityCheck cluster) {
        super("Lockstep can't be reached");
        this.cluster = cluster;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        health.up().withDetails(cluster.check());
    }
}
