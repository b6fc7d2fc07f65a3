package io.lockstep.spring;

import io.lockstep.client.KvClient;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** The health indicator {@code lockstep} in Spring Boot 4, if the application has the actuator. */
@AutoConfiguration(after = LockstepAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("lockstep")
@ConditionalOnSingleCandidate(KvClient.class)
public final class HealthInBoot4AutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "lockstepHealthIndicator")
    HealthIndicator lockstepHealthIndicator(KvClient client) {
        return new Boot4HealthIndicator(new ReachabilityCheck(client));
    }
}
