package io.lockstep.console.cluster;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import io.lockstep.proto.host.TlsPolicy;
import java.io.IOException;
import java.util.List;

/** Opens clients to the members of a site, with the user's credentials, certificates and timeout. Thread safe. */
public final class MemberClientFactory {
    /** Guarded by this: the command's thread and the monitor's thread both open clients. */
    private final KvClientBuilder builder;

    private final MetricsScraper metrics;
    private final String options;
    private final TlsPolicy policy;

    /** Prompts for the password if the options name a user without one. */
    public MemberClientFactory(ConnectionOptions connection, Console console) throws IOException {
        this.builder = connection.builder(console, false, true);
        this.metrics = new MetricsScraper(connection.tls(console));
        this.options = connection.typedLogIn();
        this.policy = connection.policy(console);
    }

    /** Whether the console must not call this address, because the calls would be plain text. */
    boolean skips(Endpoint member) {
        return !policy.allows(member.url());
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
