package io.lockstep.node.config;

import java.util.Map;
import java.util.Set;

/** What the settings of etcd mean here that Lockstep does not have under the same name. */
final class EtcdSettings {
    /** The names of flags for what stands in sections of etcd's file, and for what etcd calls otherwise. */
    private static final Map<String, String> OTHER_NAMES = Map.ofEntries(
            Map.entry("client-transport-security.cert-file", "cert-file"),
            Map.entry("client-transport-security.key-file", "key-file"),
            Map.entry("client-transport-security.trusted-ca-file", "trusted-ca-file"),
            Map.entry("client-transport-security.client-cert-auth", "client-cert-auth"),
            Map.entry("client-transport-security.client-cert-file", "client-cert-file"),
            Map.entry("client-transport-security.client-key-file", "client-key-file"),
            Map.entry("client-transport-security.auto-tls", "auto-tls"),
            Map.entry("peer-transport-security.cert-file", "peer-cert-file"),
            Map.entry("peer-transport-security.key-file", "peer-key-file"),
            Map.entry("peer-transport-security.trusted-ca-file", "peer-trusted-ca-file"),
            Map.entry("peer-transport-security.client-cert-auth", "peer-client-cert-auth"),
            Map.entry("peer-transport-security.client-cert-file", "peer-client-cert-file"),
            Map.entry("peer-transport-security.client-key-file", "peer-client-key-file"),
            Map.entry("peer-transport-security.auto-tls", "peer-auto-tls"),
            Map.entry("peer-transport-security.allowed-cn", "peer-cert-allowed-cn"),
            Map.entry("peer-transport-security.allowed-hostname", "peer-cert-allowed-hostname"),
            Map.entry("experimental-corrupt-check-time", "corrupt-check-time"),
            Map.entry("watch-progress-notify-interval", "experimental-watch-progress-notify-interval"),
            Map.entry("max-learners", "experimental-max-learners"));

    private static final String OWN_CA = "give this port a CA of its own, in place of names";
    private static final String FOUNDERS = "name the members with initial-cluster";

    /** Who sets one of these relies on it; with what to do in its place. */
    private static final Map<String, String> MISSED = Map.ofEntries(
            Map.entry("auto-tls", "make certificates with \"kv certs\", and give cert-file and key-file"),
            Map.entry(
                    "peer-auto-tls", "make certificates with \"kv certs\", and give the three peer-...-file settings"),
            Map.entry("client-crl-file", "revoke certificates by a new CA in trusted-ca-file"),
            Map.entry("peer-crl-file", "revoke certificates by a new CA in peer-trusted-ca-file"),
            Map.entry("client-cert-allowed-hostname", OWN_CA),
            Map.entry("peer-cert-allowed-cn", OWN_CA),
            Map.entry("peer-cert-allowed-hostname", OWN_CA),
            Map.entry("host-whitelist", "let a proxy check the host names of HTTP requests"),
            Map.entry("tls-min-version", "TLS 1.2 is accepted too: remove the line, or switch it off in the JVM"),
            Map.entry("discovery", FOUNDERS),
            Map.entry("discovery-srv", FOUNDERS),
            Map.entry("proxy", "a node is always a member; clients may name several endpoints"));

    /** Values with which nothing is missed. */
    private static final Set<String> WITHOUT_EFFECT =
            Set.of("", "null", "~", "*", "off", "0", "f", "F", "false", "FALSE", "False", "TLS1.0", "TLS1.1", "TLS1.2");

    /** No meaning here, and no harm if they are passed over. All that etcd calls experimental is as well. */
    private static final Set<String> NEEDLESS = Set.of(
            "backend-batch-interval",
            "backend-batch-limit",
            "backend-bbolt-freelist-type",
            "bootstrap-defrag-threshold-megabytes",
            "cipher-suites",
            "client-cert-file",
            "client-key-file",
            "compact-hash-check-enabled",
            "compact-hash-check-time",
            "compaction-batch-limit",
            "compaction-sleep-interval",
            "cors",
            "debug",
            "discovery-fallback",
            "discovery-proxy",
            "discovery-srv-name",
            "downgrade-check-time",
            "enable-grpc-gateway",
            "enable-log-rotation",
            "enable-pprof",
            "enable-v2",
            "feature-gates",
            "grpc-keepalive-interval",
            "grpc-keepalive-min-time",
            "grpc-keepalive-timeout",
            "initial-election-tick-advance",
            "listen-client-http-urls",
            "listen-metrics-urls",
            "log-outputs",
            "log-package-levels",
            "log-rotation-config-json",
            "logger",
            "max-snapshots",
            "max-wals",
            "memory-mlock",
            "metrics",
            "peer-client-cert-file",
            "peer-client-key-file",
            "peer-skip-client-san-verification",
            "pre-vote",
            "proxy-dial-timeout",
            "proxy-failure-wait",
            "proxy-read-timeout",
            "proxy-refresh-interval",
            "proxy-write-timeout",
            "raft-read-timeout",
            "raft-write-timeout",
            "self-signed-cert-validity",
            "snapshot-catchup-entries",
            "socket-reuse-address",
            "socket-reuse-port",
            "strict-reconfig-check",
            "tls-max-version",
            "unsafe-no-fsync",
            "v2-deprecation",
            "wal-dir",
            "warning-apply-duration",
            "warning-unary-request-duration");

    private EtcdSettings() {}

    /** The name of the flag that says the same. */
    static String flag(String name) {
        return OTHER_NAMES.getOrDefault(name, name);
    }

    /**
     * Whether the setting can be passed over.
     *
     * @param flag as {@link #flag} has it
     * @throws ConfigException if it can't: somebody relies on it
     */
    static boolean isNeedless(String flag, String value) {
        String instead = MISSED.get(flag);
        if (instead != null && !WITHOUT_EFFECT.contains(value.strip())) {
            throw new ConfigException("etcd's " + flag + " (\"" + value + "\") is not supported: " + instead);
        }
        return instead != null || NEEDLESS.contains(flag) || flag.startsWith("experimental-");
    }
}
