package io.lockstep.spring;

import io.lockstep.client.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties with the prefix {@code lockstep}.
 *
 * @param endpoints client addresses of the members: URLs, or host:port, which means TLS if tls is set; without endpoints there is no
 *     client
 * @param user the user that the client logs in as; without a user it does not log in
 * @param password the password of that user
 * @param tls the PEM files for TLS
 * @param timeout how long a call may take, including all its attempts
 * @param keepAlive how often a connection with calls in flight is pinged: at least 5s, or 0 for never
 * @param leaseTtl how long mutexes, latches and workers keep their locks and items after this client goes silent
 * @param prefix the prefix of all keys of the Keyspace bean, such as shop/
 * @param config the keys that become properties of the application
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
    /**
     * The settings for using keys as a property source.
     *
     * @param prefix keys with this prefix, below lockstep.prefix, become properties; if it is not set, no keys do
     * @param optional whether the application starts without these properties if they can't be loaded
     */
    public record Config(
            @Nullable String prefix, @DefaultValue("false") boolean optional) {}

    /**
     * The PEM files for TLS.
     *
     * @param ca the authorities that may sign the servers' certificates; the default is the JVM's trust store
     * @param certificate the client's own certificate, with its chain
     * @param key the private key of the client's certificate, not encrypted
     */
    public record Tls(
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path key) {}

    /** Omits the password. */
    @Override
    public String toString() {
        return "LockstepProperties[endpoints=" + endpoints + ", user=" + user + "]";
    }
}
