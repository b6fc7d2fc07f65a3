package io.lockstep.spring;

import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/** Reports {@link ReachabilityCheck} through the health API of Spring Boot 3. */
final class Boot3HealthIndicator extends AbstractHealthIndicator {
    private final ReachabilityCheck cluster;

    Boot3HealthIndicator(ReachabilityCheck cluster) {
        super("Lockstep can't be reached");
        this.cluster = cluster;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        health.up().withDetails(cluster.check());
    }
}
