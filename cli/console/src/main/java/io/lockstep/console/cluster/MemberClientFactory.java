package io.lockstep.console.cluster;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import java.io.IOException;
import java.util.List;

/** Opens clients to the members of a site, with the user's credentials, certificates and timeout. Thread safe. */
public final class MemberClientFactory {
    /** Guarded by this: the command's thread and the monitor's thread both open clients. */
    private final KvClientBuilder builder;

    private final MetricsScraper metrics;
    private final String options;
    private final boolean encryptsPassword;

    /** Prompts for the password if the options name a user without one. */
    public MemberClientFactory(ConnectionOptions connection, Console console) throws IOException {
        this.builder = connection.builder(console, false, true);
        this.metrics = new MetricsScraper(connection.tls(console));
        this.options = connection.typedLogIn();
        this.encryptsPassword = connection.logInUser(console).isPresent()
                && connection.endpoints(console).values().stream().allMatch(Endpoint::tls);
    }

    /** Whether the user's password would travel unencrypted, although the user gave only endpoints with TLS. */
    boolean exposesPassword(Endpoint member) {
        return encryptsPassword && !member.tls();
    }

    synchronized KvClient open(Endpoint member) {
        return builder.endpoints(List.of(member)).build();
    }

    MetricsScraper metrics() {
        return metrics;
    }

    /** Returns the options with which {@code kv} logs in the same way, each after a space. */
    String options() {
        return options;
    }
}
