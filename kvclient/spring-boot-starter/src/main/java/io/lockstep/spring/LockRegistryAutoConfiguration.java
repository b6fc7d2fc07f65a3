package io.lockstep.spring;

import io.lockstep.client.Keyspace;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/** Provides a {@code LockRegistry}, if the application has Spring Integration and no registry of its own. */
@AutoConfiguration(after = LockstepAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnSingleCandidate(Keyspace.class)
public final class LockRegistryAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    LockRegistry lockstepLockRegistry(Keyspace keys) {
        return new MutexRegistry(keys);
    }
}
