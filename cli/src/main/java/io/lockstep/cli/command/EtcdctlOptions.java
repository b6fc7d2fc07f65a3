package io.lockstep.cli.command;

import io.lockstep.cli.usage.BooleanConverter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The other global options of etcdctl. They are accepted for the sake of existing scripts, and hidden in the help. */
public final class EtcdctlOptions {
    private static final String OTHER_CREDENTIALS =
            "log in with --user NAME, or give a user's client certificate with --cert and --key";

    @Option(names = "--dial-timeout", hidden = true, converter = DurationConverter.OrZero.class)
    @Nullable
    Duration dialTimeout;

    @Option(names = "--keepalive-time", hidden = true, converter = DurationConverter.OrZero.class)
    @Nullable
    Duration keepAlive;

    @Option(names = "--insecure-transport", hidden = true, fallbackValue = "true")
    @Nullable
    Boolean plainText;

    @Option(names = "--insecure-skip-tls-verify", hidden = true)
    boolean skipsVerification;

    @Option(
            names = {"-d", "--discovery-srv"},
            hidden = true)
    @Nullable
    String domain;

    @Option(names = "--auth-jwt-token", hidden = true)
    @Nullable
    String token;

    // The remaining options have no effect.

    @Option(names = "--keepalive-timeout", hidden = true, converter = DurationConverter.OrZero.class)
    @Nullable
    Duration keepAliveTimeout;

    @Option(names = "--discovery-srv-name", hidden = true)
    @Nullable
    String service;

    @Option(names = "--insecure-discovery", hidden = true)
    boolean insecureDiscovery;

    @Option(names = "--debug", hidden = true)
    boolean debug;

    @Option(names = "--max-request-bytes", hidden = true)
    long maxRequestBytes;

    @Option(names = "--max-recv-bytes", hidden = true)
    long maxResponseBytes;

    /** Fills in missing options from the shell. */
    public void inherit(EtcdctlOptions shell) {
        dialTimeout = dialTimeout == null ? shell.dialTimeout : dialTimeout;
        keepAlive = keepAlive == null ? shell.keepAlive : keepAlive;
        plainText = plainText == null ? shell.plainText : plainText;
        domain = domain == null ? shell.domain : domain;
    }

    /**
     * Returns the dial timeout. etcdctl allows this time in addition to the command's timeout; {@code kv} adds the two
     * into one timeout.
     */
    Duration dialTimeout(Console console) {
        Duration given = dialTimeout;
        if (given != null) {
            return given;
        }
        return EnvironmentVariables.has(console, "DIAL_TIMEOUT")
                ? EnvironmentVariables.read(console, "DIAL_TIMEOUT", new DurationConverter.OrZero())
                : Duration.ZERO;
    }

    /** @param least the shortest allowed interval; servers close a connection that pings more often */
    Duration keepAlive(Duration least) {
        Duration given = keepAlive;
        return given == null || given.compareTo(least) < 0 ? least : given;
    }

    /** Whether an endpoint without a scheme uses TLS, even if no certificate is named. */
    boolean wantsTls(Console console) {
        Boolean given = plainText;
        if (given != null) {
            return !given;
        }
        return EnvironmentVariables.has(console, "INSECURE_TRANSPORT")
                && !EnvironmentVariables.read(console, "INSECURE_TRANSPORT", new BooleanConverter());
    }

    /** Refuses DNS discovery, since ignoring the domain would send the command to another cluster. */
    void requireNoDomain(Console console) {
        Optional<String> named = domain != null
                ? Optional.of(RawArgumentBytes.text(domain))
                : console.environment("ETCDCTL_DISCOVERY_SRV");
        if (named.isPresent() && !named.get().isEmpty()) {
            throw CommandFailed.usage("kv does not look up the members of \"" + named.get()
                    + "\" in DNS (--discovery-srv): name them with --endpoints");
        }
    }

    /** Refuses a token, since the command would otherwise run as another user. */
    void requireNoToken() {
        if (token != null) {
            throw CommandFailed.usage("kv can't send a token (--auth-jwt-token): " + OTHER_CREDENTIALS);
        }
    }

    void warn(Console console) {
        if (console.environment("ETCDCTL_AUTH_JWT_TOKEN").isPresent()) {
            console.note("kv: ETCDCTL_AUTH_JWT_TOKEN has no effect: " + OTHER_CREDENTIALS);
        }
        if (skipsVerification) {
            console.note("kv: --insecure-skip-tls-verify has no effect: the server's certificate is always checked, so"
                    + " name it or its CA with --cacert");
        }
    }
}
