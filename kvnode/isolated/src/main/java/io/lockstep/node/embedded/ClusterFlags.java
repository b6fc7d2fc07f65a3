package io.lockstep.node.embedded;

import static java.util.stream.Collectors.joining;

import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.config.SettingFlags;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** Configures the nodes of a cluster with a test's flags, which it parses as {@code kv node} does. */
final class ClusterFlags {
    /** The settings that make the nodes a cluster, and the one that only a process of its own can have. */
    private static final List<String> RESERVED = List.of(
            "name",
            "data-dir",
            "listen-client-urls",
            "advertise-client-urls",
            "listen-peer-urls",
            "initial-advertise-peer-urls",
            "initial-cluster",
            "initial-cluster-state",
            "initial-cluster-token",
            "discovery-srv",
            "log-format");

    private final int nodes;
    private final List<String> flags;
    private final @Nullable GeneratedCertificates certificates;

    /** The settings that the test has given, as flags or in the file of {@code --config-file}. */
    private final Map<String, String> given = new LinkedHashMap<>();

    /** @param certificates null unless the test has asked for generated certificates */
    ClusterFlags(int nodes, List<String> flags, @Nullable GeneratedCertificates certificates) {
        this.nodes = nodes;
        this.flags = flags;
        this.certificates = certificates;
        if (!flags.isEmpty()) {
            SettingSources sources = SettingSources.of(flags, Map.of(), Settings.names());
            sources.warnings().forEach(LoggerFactory.getLogger(ClusterFlags.class)::warn);
            parse(sources, new NodeFlags()).getCommandSpec().options().stream()
                    .filter(option -> option.getValue() != null)
                    .forEach(option -> given.put(option.longestName().substring(2), option.getValue()));
        }
        for (String setting : RESERVED) {
            if (given.containsKey(setting)) {
                throw new ConfigException("--" + setting + " can't be \"" + given.get(setting)
                        + "\", because the cluster sets it for its nodes: remove the flag");
            }
        }
        if (isOn("client-cert-auth") && !hasClientTls()) {
            throw new ConfigException(
                    "--client-cert-auth needs TLS: add tls = true to @Lockstep, or call the builder's tls()");
        }
    }

    Optional<String> logLevel() {
        return Optional.ofNullable(given.get("log-level")).map(Settings.LOG_LEVEL::parse);
    }

    /** Returns the configuration of a node that has the identity, the ports and the default timing of this one. */
    NodeConfig applyTo(NodeConfig node) {
        if (flags.isEmpty() && certificates == null) {
            return node;
        }
        List<String> all = new ArrayList<>(flags);
        defaultsOf(node).forEach((setting, value) -> {
            if (!given.containsKey(setting)) {
                all.add("--" + setting + "=" + value);
            }
        });
        SettingSources sources = SettingSources.of(all, Map.of(), Settings.names());
        NodeFlags parsed = new NodeFlags();
        parse(sources, parsed);
        sources.checkFirstStart(node.dataDirectory());
        NodeConfig config = parsed.toConfig();
        requireOwnPorts("listen-metrics-urls", config.ports().metricsUrls());
        requireOwnPorts("listen-client-http-urls", config.ports().clientHttpUrls());
        return config;
    }

    private void requireOwnPorts(String setting, List<HostPort> urls) {
        if (nodes > 1 && urls.stream().anyMatch(url -> url.port() != 0)) {
            throw new ConfigException("--" + setting + " can't be \"" + given.get(setting) + "\", because all " + nodes
                    + " nodes would listen there: remove the flag, or start one node");
        }
    }

    private boolean hasClientTls() {
        return certificates != null || given.containsKey("cert-file") || isOn("auto-tls");
    }

    private Map<String, Object> defaultsOf(NodeConfig node) {
        boolean peerTls = given.containsKey("peer-cert-file") || isOn("peer-auto-tls");
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("name", node.name());
        values.put("data-dir", node.dataDirectory());
        values.put("listen-client-urls", url(node.listenClientUrls().get(0), hasClientTls()));
        values.put("listen-peer-urls", url(node.listenPeerUrl(), peerTls));
        values.put(
                "initial-cluster",
                node.initialCluster().entrySet().stream()
                        .map(member -> member.getKey() + "=" + url(member.getValue(), peerTls))
                        .collect(joining(",")));
        values.put("initial-cluster-token", node.clusterToken());
        values.put("heartbeat-interval", node.heartbeatInterval().toMillis());
        values.put("election-timeout", node.electionTimeout().toMillis());
        if (certificates != null) {
            values.put("cert-file", certificates.nodeCertificateFile());
            values.put("key-file", certificates.nodeKeyFile());
            if (isOn("client-cert-auth")) {
                values.put("trusted-ca-file", certificates.caFile());
            }
        }
        return values;
    }

    private boolean isOn(String setting) {
        return SettingFlags.truth(given.getOrDefault(setting, "false"));
    }

    private static String url(HostPort address, boolean tls) {
        return new HostPort(address.host(), address.port(), tls).url();
    }

    private static CommandLine parse(SettingSources sources, NodeFlags into) {
        CommandLine line = new CommandLine(into).setDefaultValueProvider(sources);
        try {
            line.parseArgs(sources.arguments().toArray(String[]::new));
        } catch (CommandLine.ParameterException e) {
            throw new ConfigException(e.getMessage() + " (kv node --help lists the flags)");
        }
        return line;
    }
}
