package io.lockstep.spring;

import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/** Reports {@link Reachability} through the health API of Spring Boot 3. */
final class HealthInBoot3 extends AbstractHealthIndicator {
    private final Reachability cluster;

    HealthInBoot3(Reachability cluster) {
        super("Lockstep can't be reached");
        this.cluster = cluster;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        health.up().withDetails(cluster.check());
    }
}
