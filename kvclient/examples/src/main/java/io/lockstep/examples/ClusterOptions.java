package io.lockstep.examples;

import io.lockstep.client.ClientTls;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import io.lockstep.client.RetryPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that all examples share: the cluster's address, the credentials, and the duration. */
final class ClusterOptions {
    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT[,...]",
            defaultValue = "127.0.0.1:2379",
            description = "Client addresses of the members. Default: LOCKSTEP_ENDPOINTS, ETCDCTL_ENDPOINTS, the local"
                    + " cluster in ./.lockstep, or 127.0.0.1:2379. Or name a node of \"kv up\" with --node.")
    String endpoints = "127.0.0.1:2379";

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Maximum duration of the run. Default: 5.")
    int seconds = 5;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "CA certificate that signed the members' certificates (PEM).")
    @Nullable
    Path ca;

    @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate (PEM).")
    @Nullable
    Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "Private key of the client certificate (PEM, PKCS#8).")
    @Nullable
    Path key;

    @Option(
            names = "--user",
            paramLabel = "NAME:PASSWORD",
            description = "User name and password, if authentication is enabled.")
    @Nullable
    String user;

    /** @throws IllegalArgumentException if an option is invalid */
    KvClient connect() {
        return connect(0);
    }

    /** @param first the index of the preferred member; the others are used only while it is down */
    KvClient connect(int first) {
        List<Endpoint> members = new ArrayList<>(members(endpoints));
        Collections.rotate(members, -first);
        return connect(members);
    }

    /** @param endpoints addresses separated by commas */
    List<Endpoint> members(String endpoints) {
        return Stream.of(endpoints.split(",")).map(Endpoint::parse).toList();
    }

    KvClient connect(List<Endpoint> members) {
        Optional<ClientTls> tls = tls();
        // Few retries, so that a mistyped address is reported quickly.
        RetryPolicy retries = RetryPolicy.DEFAULT.withMaxUnreached(2 * members.size());
        KvClientBuilder builder = KvClient.builder().endpoints(members).retries(retries);
        tls.ifPresent(builder::tls);
        if (user != null) {
            int colon = user.indexOf(':');
            if (colon < 1) {
                throw new IllegalArgumentException("--user is \"" + user + "\"; it must be NAME:PASSWORD");
            }
            builder.credentials(user.substring(0, colon), user.substring(colon + 1));
        }
        return builder.build();
    }

    private Optional<ClientTls> tls() {
        return ca == null && certificate == null && key == null
                ? Optional.empty()
                : Optional.of(new ClientTls(
                        Optional.ofNullable(ca), Optional.ofNullable(certificate), Optional.ofNullable(key)));
    }

    /** @throws IllegalArgumentException if {@code --seconds} is out of range */
    Duration time() {
        if (seconds < 1 || seconds > 3600) {
            throw new IllegalArgumentException("--seconds is " + seconds + "; it must be 1 to 3600");
        }
        return Duration.ofSeconds(seconds);
    }
}
