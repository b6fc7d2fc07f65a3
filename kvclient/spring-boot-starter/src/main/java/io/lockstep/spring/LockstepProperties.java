package io.lockstep.spring;

import io.lockstep.client.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings that begin with {@code lockstep}.
 *
 * @param endpoints client ports of the members: host:port, or https://host:port for TLS; without them there is no client
 * @param user whom the client logs in as; without one it does not log in
 * @param password the password of that user
 * @param tls files for endpoints with https
 * @param timeout how long a call takes at most, all its attempts together
 * @param keepAlive how often a connection with calls in flight is tested: at least 5s, or 0 for never
 * @param leaseTtl how long mutexes, latches and workers keep what they hold while the cluster does not hear from this client
 * @param prefix the prefix of all keys of the Keyspace bean, such as shop/
 * @param config keys that are properties of the application
 */
@ConfigurationProperties("lockstep")
public record LockstepProperties(
        @DefaultValue List<Endpoint> endpoints,
        @Nullable String user,
        @DefaultValue("") String password,
        @DefaultValue Tls tls,
        @DefaultValue("5s") Duration timeout,
        @DefaultValue("10s") Duration keepAlive,
        @DefaultValue("10s") Duration leaseTtl,
        @DefaultValue("") String prefix,
        @DefaultValue Config config) {
    @ConstructorBinding
    public LockstepProperties {}

    /** @deprecated use the constructor with all settings */
    @Deprecated(since = "0.3.0")
    public LockstepProperties(
            List<Endpoint> endpoints,
            @Nullable String user,
            String password,
            Tls tls,
            Duration timeout,
            Duration keepAlive) {
        this(endpoints, user, password, tls, timeout, keepAlive, Duration.ofSeconds(10), "", new Config(null, false));
    }

    /**
     * Keys as a property source.
     *
     * @param prefix the keys with this prefix, below lockstep.prefix, are properties; without it none are
     * @param optional whether the application starts without these properties if they can't be loaded
     */
    public record Config(
            @Nullable String prefix, @DefaultValue("false") boolean optional) {}

    /**
     * PEM files for TLS.
     *
     * @param ca who may have signed the servers' certificates; without it, the trust store of the JVM is used
     * @param certificate the client's own certificate, with its chain
     * @param key the key of the client's certificate: PKCS#8, not encrypted
     */
    public record Tls(
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path key) {}

    /** Without the password. */
    @Override
    public String toString() {
        return "LockstepProperties[endpoints=" + endpoints + ", user=" + user + "]";
    }
}
