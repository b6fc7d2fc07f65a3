package io.lockstep.spring;

import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Explains why an application has no client. It runs before Spring's own analyzer, which would advise defining a bean.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingClientAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {
    private static final Set<Class<?>> CLIENTS = Set.of(Keyspace.class, KvClient.class);

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, NoSuchBeanDefinitionException cause) {
        Class<?> missing = cause.getBeanType();
        return missing != null && CLIENTS.contains(missing)
                ? new FailureAnalysis(
                        "There is no " + missing.getSimpleName() + ", since lockstep.endpoints is not set.",
                        "Set it to the client ports of the members: lockstep.endpoints=10.0.0.1:2379,10.0.0.2:2379",
                        cause)
                : null;
    }
}
