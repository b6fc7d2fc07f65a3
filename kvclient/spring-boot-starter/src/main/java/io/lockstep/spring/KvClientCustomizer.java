package io.lockstep.spring;

import io.lockstep.client.KvClientBuilder;

/**
 * A bean of this type customizes the client before it is built. Use it for options that have no property, such as
 * retries, limits and interceptors.
 */
@FunctionalInterface
public interface KvClientCustomizer {
    /** Called after the properties have been applied, in the order of the beans. */
    void customize(KvClientBuilder builder);
}
