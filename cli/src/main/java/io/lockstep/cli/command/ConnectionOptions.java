package io.lockstep.cli.command;

import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientTls;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import io.lockstep.client.RetryPolicy;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.host.TlsPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which a command connects to the servers. */
public final class ConnectionOptions {
    private static final String DEFAULT_ENDPOINT = "127.0.0.1:2379";
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT[,...]",
            description =
                    "The client addresses of the servers. Default: LOCKSTEP_ENDPOINTS, ETCDCTL_ENDPOINTS, the local"
                            + " cluster in ./.lockstep, or 127.0.0.1:2379.")
    public @Nullable String endpoints;

    @Option(
            names = "--site",
            paramLabel = "NAME",
            description = "Connect to the local cluster that \"kv up --site NAME\" started, instead of --endpoints.")
    public @Nullable String site;

    @Option(
            names = "--node",
            paramLabel = "NODE",
            description = "Connect only to this node of \"kv up\", such as 3 or node3, instead of --endpoints.")
    public @Nullable String node;

    @Option(
            names = "--command-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "The timeout of each call, including its retries. Default: 5s.")
    public @Nullable Duration timeout;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "The CA certificate that the servers' certificates are verified with (PEM).")
    public @Nullable String ca;

    @Option(names = "--cert", paramLabel = "FILE", description = "This client's certificate (PEM).")
    public @Nullable String certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "The private key of --cert (PEM).")
    public @Nullable String key;

    @Option(
            names = "--user",
            paramLabel = "NAME[:PASSWORD]",
            description =
                    "The user to log in as. Default: LOCKSTEP_USER, ETCDCTL_USER. kv prompts for a missing password.")
    public @Nullable String user;

    @Option(
            names = "--password",
            paramLabel = "PASSWORD",
            description = "The password of --user. Default: LOCKSTEP_PASSWORD, ETCDCTL_PASSWORD.")
    public @Nullable String password;

    @Mixin
    public EtcdctlOptions etcdctl = new EtcdctlOptions();

    /** Returns the endpoints in the given order, keyed by the text that the user wrote. */
    public Map<String, Endpoint> endpoints(Console console) {
        if (isLocal() && endpoints != null) {
            throw CommandFailed.usage(
                    (site != null ? "--site" : "--node") + " and --endpoints both select a cluster: give one of them");
        }
        if (!isLocal() && endpoints == null && !EnvironmentVariables.has(console, "ENDPOINTS")) {
            etcdctl.requireNoDomain(console);
            if (EnvironmentVariables.has(console, "ENDPOINT")) {
                throw CommandFailed.usage("a variable that ends in _ENDPOINT is set, but kv would call another cluster:"
                        + " set LOCKSTEP_ENDPOINTS, or give --endpoints");
            }
        }
        List<String> texts = isLocal()
                ? localEndpoints(console.resolve(LocalClusterFile.FOLDER))
                : endpoints != null
                        ? List.of(RawArgumentBytes.text(endpoints).split(","))
                        : console.environment("LOCKSTEP_ENDPOINTS", "ETCDCTL_ENDPOINTS")
                                .map(text -> List.of(text.split(",")))
                                .or(() -> LocalClusterFile.endpointsIn(console.folder()))
                                .orElse(List.of(DEFAULT_ENDPOINT));
        Map<String, Endpoint> parsed = new LinkedHashMap<>();
        for (String text : texts) {
            try {
                parsed.put(text.strip(), parse(console, text));
            } catch (IllegalArgumentException bad) {
                throw CommandFailed.usage(String.valueOf(bad.getMessage()));
            }
        }
        return parsed;
    }

    /** Whether {@code --site} or {@code --node} selects a cluster of {@code kv up}. */
    public boolean isLocal() {
        return site != null || node != null;
    }

    /** Returns the endpoints that {@code --site} and {@code --node} select among the local sites in this folder. */
    public List<String> localEndpoints(Path root) {
        LocalSite local = LocalSite.named(root, site == null ? LocalSite.FIRST : RawArgumentBytes.text(site));
        try {
            LocalClusterFile cluster = local.cluster("--endpoints");
            return node == null
                    ? cluster.endpoints()
                    : List.of(cluster.endpoints().get(cluster.indexOf(node)));
        } catch (IOException unreadable) {
            throw new CommandFailed(ExceptionMessages.of(unreadable));
        }
    }

    private Endpoint parse(Console console, String text) {
        // The first call makes an error quote the text as it was written.
        return Endpoint.parse(
                TlsPolicy.resolve(Endpoint.parse(text).url(), tls(console).isPresent()));
    }

    /** Returns the policy for the addresses that a command discovers. */
    public TlsPolicy policy(Console console) {
        return new TlsPolicy(
                tls(console).isPresent(),
                endpoints(console).values().stream().map(Endpoint::url).toList());
    }

    /** Fills in missing options from the shell. A command that names its own user does not inherit the password. */
    void inherit(ConnectionOptions shell) {
        if (endpoints == null && site == null) {
            site = shell.site;
            if (node == null) {
                endpoints = shell.endpoints;
                node = shell.node;
            }
        }
        etcdctl.inherit(shell.etcdctl);
        timeout = timeout == null ? shell.timeout : timeout;
        if (ca == null && certificate == null && key == null) {
            ca = shell.ca;
            certificate = shell.certificate;
            key = shell.key;
        }
        if (user == null && password == null) {
            user = shell.user;
            password = shell.password;
        }
    }

    public Duration timeout(Console console) {
        Duration given = timeout;
        if (given == null && EnvironmentVariables.has(console, "COMMAND_TIMEOUT")) {
            given = EnvironmentVariables.read(console, "COMMAND_TIMEOUT", new DurationConverter());
        }
        return (given == null ? DEFAULT_TIMEOUT : given).plus(etcdctl.dialTimeout(console));
    }

    /** Returns the options that make another command reach the same cluster, each after a space. Omits the password. */
    public String typed() {
        return typed("--endpoints", endpoints) + typed("--site", site) + typed("--node", node) + typedLogIn();
    }

    /** Rewrites the commands that an error suggests, so that they act on the selected cluster or node. */
    String adaptAdvice(String message, Console console) {
        String adapted = SuggestedCommandRewriter.with(typed(), message);
        if (!isLocal() && endpoints == null && !EnvironmentVariables.has(console, "ENDPOINTS")) {
            return LocalClusterFile.adviceInSubfolder(console.folder())
                    .map(advice -> adapted.replace(ErrorExplainer.START_A_CLUSTER, advice))
                    .orElse(adapted);
        }
        String start = "kv start " + (node == null ? "all" : node) + typed("--site", site);
        return isLocal() ? adapted.replace(ErrorExplainer.START_A_CLUSTER, "start it with \"" + start + '"') : adapted;
    }

    /** As {@link #typed}, but only the certificates and the user. */
    public String typedLogIn() {
        return typed("--cacert", ca)
                + typed("--cert", certificate)
                + typed("--key", key)
                + typed("--user", user == null ? null : user.split(":", 2)[0]);
    }

    private static String typed(String option, @Nullable String value) {
        return value == null ? "" : " " + option + " " + TokenizedLine.escape(RawArgumentBytes.text(value));
    }

    /** Returns the settings that decide whether a client can be reused. The timeout is not one of them. */
    List<String> settings(Console console) {
        return Stream.of(
                        String.join(",", endpoints(console).keySet()),
                        ca,
                        certificate,
                        key,
                        user,
                        password,
                        etcdctl.plainText)
                .map(String::valueOf)
                .toList();
    }

    /** @param inputIsTaken whether the command reads standard input, which then can't supply a password */
    public KvClient open(Console console, boolean inputIsTaken) {
        return open(console, inputIsTaken, false);
    }

    /** @param lasts whether the command waits indefinitely, and so needs keep-alives to detect a dead server */
    KvClient open(Console console, boolean inputIsTaken, boolean lasts) {
        try {
            return builder(console, inputIsTaken, lasts).build();
        } catch (IllegalArgumentException bad) {
            throw CommandFailed.usage(String.valueOf(bad.getMessage()));
        }
    }

    /** As {@link #open}, for a command that needs several clients. It asks for a missing password only once. */
    public KvClientBuilder builder(Console console, boolean inputIsTaken, boolean lasts) {
        List<Endpoint> members = new ArrayList<>(endpoints(console).values());
        etcdctl.requireNoToken();
        etcdctl.warn(console);
        KvClientBuilder builder = KvClient.builder()
                .endpoints(members)
                .timeout(timeout(console))
                .retries(RetryPolicy.DEFAULT.withMaxUnreached(2 * members.size()))
                // Most commands are too short-lived to benefit from keep-alives or from loading native code.
                .keepAlive(lasts ? etcdctl.keepAlive(KEEP_ALIVE) : Duration.ZERO)
                .nativeTransport(false)
                .callbackExecutor(Runnable::run);
        tls(console).ifPresent(builder::tls);
        logInUser(console).ifPresent(who -> builder.credentials(who.name(), who.password(console, inputIsTaken)));
        return builder;
    }

    /** The user to log in as. If no password is given, {@link #password} prompts for it. */
    public record LogInUser(String name, Optional<String> given) {
        public String password(Console console, boolean inputIsTaken) {
            return given.orElseGet(() -> PasswordReader.readForLogIn(console, inputIsTaken));
        }
    }

    /** Returns the user from the options or the environment, if there is one. */
    public Optional<LogInUser> logInUser(Console console) {
        Optional<String> named = user != null
                ? Optional.of(RawArgumentBytes.text(user))
                : console.environment("LOCKSTEP_USER", "ETCDCTL_USER");
        Optional<String> secret = password != null
                ? Optional.of(RawArgumentBytes.text(password))
                : console.environment("LOCKSTEP_PASSWORD", "ETCDCTL_PASSWORD");
        if (named.isEmpty()) {
            if (password != null) {
                throw CommandFailed.usage("--password needs --user");
            }
            return Optional.empty();
        }
        String text = named.get();
        int colon = secret.isPresent() ? -1 : text.indexOf(':');
        return Optional.of(
                colon < 0
                        ? new LogInUser(text, secret)
                        : new LogInUser(text.substring(0, colon), Optional.of(text.substring(colon + 1))));
    }

    /** Returns the TLS files from the options or the environment; empty if the connection is plain. */
    public Optional<ClientTls> tls(Console console) {
        Optional<String> caFile = file(ca, console, "LOCKSTEP_CACERT", "ETCDCTL_CACERT");
        Optional<String> certificateFile = file(certificate, console, "LOCKSTEP_CERT", "ETCDCTL_CERT");
        Optional<String> keyFile = file(key, console, "LOCKSTEP_KEY", "ETCDCTL_KEY");
        if (caFile.isEmpty() && certificateFile.isEmpty() && keyFile.isEmpty()) {
            return etcdctl.wantsTls(console) ? Optional.of(ClientTls.systemTrust()) : Optional.empty();
        }
        if (certificateFile.isPresent() != keyFile.isPresent()) {
            throw CommandFailed.usage("--cert and --key belong together: give both, or neither");
        }
        return Optional.of(new ClientTls(
                caFile.map(console::resolve), certificateFile.map(console::resolve), keyFile.map(console::resolve)));
    }

    private static Optional<String> file(@Nullable String option, Console console, String... variables) {
        return option != null ? Optional.of(RawArgumentBytes.text(option)) : console.environment(variables);
    }
}
