package io.lockstep.spring;

import io.lockstep.client.micrometer.ClientMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Records the client's calls, if the application has Micrometer. It names the meter registry's auto-configuration
 * twice, because that class has moved between Spring Boot 3 and 4.
 */
@AutoConfiguration(
        before = LockstepAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(MeterRegistry.class)
public final class MetricsAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    ClientMetrics lockstepClientMetrics(MeterRegistry registry) {
        return new ClientMetrics(registry);
    }
}
