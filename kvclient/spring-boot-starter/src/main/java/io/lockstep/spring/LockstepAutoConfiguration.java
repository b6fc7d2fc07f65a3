package io.lockstep.spring;

import io.lockstep.client.CallListener;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/**
 * Creates a {@link KvClient} and its {@link Keyspace} from {@link LockstepProperties}, unless the application has its
 * own. The client is closed with the application context.
 */
@AutoConfiguration
@EnableConfigurationProperties(LockstepProperties.class)
public final class LockstepAutoConfiguration {
    @Bean
    @ConfigurationPropertiesBinding
    static EndpointConverter lockstepEndpointConverter() {
        return new EndpointConverter();
    }

    @Bean
    @ConditionalOnMissingBean
    @Conditional(OnEndpointsCondition.class)
    KvClient kvClient(
            LockstepProperties settings,
            ObjectProvider<CallListener> listeners,
            ObjectProvider<KvClientCustomizer> customizers) {
        KvClientBuilder builder = ClientBuilderFactory.builder(settings);
        listeners.orderedStream().reduce(CallListener::and).ifPresent(builder::listener);
        customizers.orderedStream().forEach(each -> each.customize(builder));
        return builder.build();
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnSingleCandidate(KvClient.class)
    Keyspace lockstepKeyspace(KvClient client, LockstepProperties settings) {
        return client.keys().withPrefix(settings.prefix());
    }

    @Bean
    LatchAndWorkerLifecycle lockstepLatchesAndWorkers(ListableBeanFactory beans, Environment environment) {
        return new LatchAndWorkerLifecycle(
                beans, environment.getProperty("spring.main.keep-alive", Boolean.class, true));
    }
}
