package io.lockstep.spring;

import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Reports {@link Reachability} through the health API of Spring Boot 4. */
final class HealthInBoot4 extends AbstractHealthIndicator {
    private final Reachability cluster;

    HealthInBoot4(Reachability cluster) {
        super("Lockstep can't be reached");
        this.cluster = cluster;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        health.up().withDetails(cluster.check());
    }
}
