package io.lockstep.spring;

import io.lockstep.client.KvClient;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/** The health indicator {@code lockstep} in Spring Boot 3, if the application has the actuator. */
@AutoConfiguration(after = LockstepAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnEnabledHealthIndicator("lockstep")
@ConditionalOnSingleCandidate(KvClient.class)
public final class HealthInBoot3AutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "lockstepHealthIndicator")
    HealthIndicator lockstepHealthIndicator(KvClient client) {
        return new Boot3HealthIndicator(new ReachabilityCheck(client));
    }
}
