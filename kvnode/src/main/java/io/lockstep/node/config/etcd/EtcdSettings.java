package io.lockstep.node.config.etcd;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The table of all settings of etcd 3.4 to 3.7 that Lockstep does not have under the same name, each with its {@link
 * SettingTreatment}. It applies alike to flags, variables and lines of the file. docs/operate/settings.md is generated from it.
 */
public final class EtcdSettings {
    /** Settings that are treated alike. */
    public record Row(List<String> names, SettingTreatment treatment) {}

    private static final String EXPERIMENTAL = "experimental-";
    private static final String DISCOVERY_SECTION = "discovery-config";

    /** A line of etcd's old sample file that no etcd reads. */
    private static final String MISNAMED = "peer-transport-security.peer-client-cert-auth";

    private static final Set<String> NEVER = Set.of();
    private static final Set<String> OFF = Set.of("0", "f", "F", "false", "FALSE", "False", "no", "off");

    /** This list and the map below are filled while the class loads, and never change afterwards. */
    private static final List<Row> ROWS = new ArrayList<>();

    private static final Map<String, SettingTreatment> TREATMENTS = new HashMap<>();

    /** The flags that need no value. */
    private static final Set<String> SWITCHES = Set.of(names("""
            compact-hash-check-enabled debug discovery-insecure-skip-tls-verify discovery-insecure-transport
            enable-distributed-tracing enable-lease-checkpoint enable-lease-checkpoint-persist
            enable-log-rotation enable-pprof enable-v2 force initial-corrupt-check initial-election-tick-advance
            memory-mlock next-cluster-version-compatible pre-vote
            snapshot socket-reuse-address socket-reuse-port stop-grpc-service-on-defrag strict-reconfig-check
            txn-mode-write-with-shared-buffer unsafe-no-fsync v vv"""));

    /** The flag for each name within a section of etcd's file. */
    private static final Map<String, String> IN_SECTIONS = Map.ofEntries(
            Map.entry("client-transport-security.cert-file", "cert-file"),
            Map.entry("client-transport-security.key-file", "key-file"),
            Map.entry("client-transport-security.trusted-ca-file", "trusted-ca-file"),
            Map.entry("client-transport-security.client-cert-auth", "client-cert-auth"),
            Map.entry("client-transport-security.client-cert-file", "client-cert-file"),
            Map.entry("client-transport-security.client-key-file", "client-key-file"),
            Map.entry("client-transport-security.auto-tls", "auto-tls"),
            Map.entry("client-transport-security.allowed-cn", "client-cert-allowed-cn"),
            Map.entry("client-transport-security.allowed-hostname", "client-cert-allowed-hostname"),
            Map.entry("client-transport-security.skip-client-san-verification", "skip-client-san-verification"),
            Map.entry("peer-transport-security.cert-file", "peer-cert-file"),
            Map.entry("peer-transport-security.key-file", "peer-key-file"),
            Map.entry("peer-transport-security.trusted-ca-file", "peer-trusted-ca-file"),
            Map.entry("peer-transport-security.client-cert-auth", "peer-client-cert-auth"),
            Map.entry("peer-transport-security.client-cert-file", "peer-client-cert-file"),
            Map.entry("peer-transport-security.client-key-file", "peer-client-key-file"),
            Map.entry("peer-transport-security.auto-tls", "peer-auto-tls"),
            Map.entry("peer-transport-security.allowed-cn", "peer-cert-allowed-cn"),
            Map.entry("peer-transport-security.allowed-hostname", "peer-cert-allowed-hostname"),
            Map.entry("peer-transport-security.skip-client-san-verification", "peer-skip-client-san-verification"),
            Map.entry("client-transport-security.ca-file", "ca-file"),
            Map.entry("peer-transport-security.ca-file", "peer-ca-file"),
            Map.entry("peer-transport-security.peer-client-cert-auth", MISNAMED),
            Map.entry("socket-options.reuse-address", "socket-reuse-address"),
            Map.entry("socket-options.reuse-port", "socket-reuse-port"),
            Map.entry(DISCOVERY_SECTION + ".client.endpoints", "discovery-endpoints"));

    static {
        add(
                "watch-progress-notify-interval",
                new SettingTreatment.Renamed("experimental-watch-progress-notify-interval"));
        add("max-learners", new SettingTreatment.Renamed("experimental-max-learners"));

        refuse(
                "discovery discovery-endpoints",
                NEVER,
                "list the initial members in --initial-cluster, or use DNS discovery with --discovery-srv");
        refuse(
                "proxy",
                OFF,
                "a node is always a member and can't run as a proxy, so give your clients the members' endpoints"
                        + " instead");
        refuse("config", NEVER, "use --config-file to specify the configuration file");

        ignore(
                "enable-v2 enable-v2v3",
                "Lockstep serves only the v3 API. If you use Patroni, configure it with its `etcd3` section");
        ignore("""
                backend-batch-interval backend-batch-limit backend-bbolt-freelist-type
                bootstrap-defrag-threshold-megabytes compaction-batch-limit compaction-sleep-interval memory-mlock
                stop-grpc-service-on-defrag txn-mode-write-with-shared-buffer""", "These settings tune bbolt, which is etcd's storage engine. Lockstep stores its data in RocksDB");
        ignore(
                "wal-dir max-wals max-snapshots snapshot-catchup-entries snapshot-catch-up-entries",
                "The Raft log is always stored in `--data-dir`. To limit its size, use `--snapshot-log-bytes` and"
                        + " `--log-margin`");
        ignore("unsafe-no-fsync", "Lockstep always syncs the Raft log to disk");
        ignore(
                "initial-corrupt-check compact-hash-check-enabled compact-hash-check-time",
                "Lockstep compares the members' data when a member starts, and then at the interval that"
                        + " `--corrupt-check-time` sets. Unlike in etcd, a starting member serves clients"
                        + " without waiting for that comparison");
        ignore(
                "enable-lease-checkpoint enable-lease-checkpoint-persist",
                "Even without these settings, a lease normally keeps its remaining TTL when the leader changes");
        ignore(
                "pre-vote strict-reconfig-check",
                "Pre-vote and the strict checks of membership changes are always enabled");
        ignore("""
                initial-election-tick-advance grpc-keepalive-min-time
                raft-read-timeout raft-write-timeout socket-reuse-address socket-reuse-port
                grpc-additional-server-options""", "Lockstep uses its own timers and socket options instead of these");
        ignore(
                "client-cert-file client-key-file",
                "A node never connects to its own client port, so it needs no client certificate for that port");
        ignore(
                "skip-client-san-verification",
                "Lockstep does not compare the address of a client with its certificate, so there is no check to skip");
        ignore(
                """
                logger log-outputs log-output log-package-levels debug enable-log-rotation log-rotation-config-json""",
                "A node always writes its log messages to standard error. Use `--log-level` and `--log-format` to"
                        + " configure them");
        ignore(
                "ca-file peer-ca-file",
                "etcd itself has ignored these lines of the configuration file since version 3.4. To verify"
                        + " certificates, use `trusted-ca-file` instead");
        ignore(MISNAMED, "etcd ignores this line too. The correct name within that section is `client-cert-auth`");
        ignore("metrics", "A node always serves all of its metrics, so there is no level of detail to choose");
        ignore("""
                enable-pprof enable-distributed-tracing distributed-tracing-address distributed-tracing-instance-id
                distributed-tracing-sampling-rate distributed-tracing-service-name""", "Lockstep offers neither Go's pprof profiles nor distributed tracing");
        ignore(
                "v2-deprecation downgrade-check-time next-cluster-version-compatible",
                "These settings only concern moving from one version of etcd to another");
        ignore(
                """
                discovery-cacert discovery-cert discovery-config discovery-dial-timeout discovery-fallback
                discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time
                discovery-keepalive-timeout discovery-key discovery-password discovery-proxy discovery-request-timeout
                discovery-token discovery-user proxy-dial-timeout proxy-failure-wait proxy-read-timeout
                proxy-refresh-interval proxy-write-timeout""",
                "These settings have an effect only together with `discovery`, `discovery-endpoints` or `proxy`,"
                        + " which Lockstep does not support");
        ignore("""
                cluster-active-size cluster-remove-delay cluster-sync-interval force max-result-buffer
                max-retry-attempts peer-election-timeout peer-heartbeat-interval retry-interval snapshot v vv""", "etcd itself ignores these settings too");
    }

    private final Set<String> own;
    private final Set<String> ownSwitches;

    /**
     * @param own the names of Lockstep's settings
     * @param ownSwitches those of them whose flag needs no value
     */
    public EtcdSettings(Set<String> own, Set<String> ownSwitches) {
        this.own = own;
        this.ownSwitches = ownSwitches;
    }

    private static String[] names(String text) {
        return text.strip().split("\\s+", -1);
    }

    private static void ignore(String names, String why) {
        add(names, new SettingTreatment.Ignored(why));
    }

    private static void refuse(String names, Set<String> harmless, String advice) {
        add(names, new SettingTreatment.Refused(advice, harmless));
    }

    private static void add(String names, SettingTreatment treatment) {
        Row row = new Row(List.of(names(names)), treatment);
        ROWS.add(row);
        row.names().forEach(name -> TREATMENTS.put(name, treatment));
    }

    public static List<Row> rows() {
        return Collections.unmodifiableList(ROWS);
    }

    /**
     * Returns the canonical name of a setting that has several spellings. That is the name of its flag, without {@code
     * experimental-} unless Lockstep's own setting has this prefix.
     */
    public String flag(String name) {
        if (own.contains(name)) {
            return name;
        }
        if (name.indexOf('.') >= 0) {
            return IN_SECTIONS.getOrDefault(name, isInDiscovery(name) ? DISCOVERY_SECTION : name);
        }
        String plain = name.startsWith(EXPERIMENTAL) ? name.substring(EXPERIMENTAL.length()) : name;
        if (TREATMENTS.get(plain) instanceof SettingTreatment.Renamed renamed) {
            return renamed.setting();
        }
        return TREATMENTS.containsKey(plain) || own.contains(plain) ? plain : name;
    }

    /** Whether the name is within {@code discovery-config}, the only section of the file that has subsections. */
    public static boolean isInDiscovery(String name) {
        return name.startsWith(DISCOVERY_SECTION + ".");
    }

    /**
     * Returns how Lockstep treats a setting, or empty if it is one of Lockstep's own or etcd has no such setting.
     *
     * @param flag a name as {@link #flag} returns it
     */
    public Optional<SettingTreatment> treatment(String flag) {
        if (own.contains(flag)) {
            return Optional.empty();
        }
        // Patch releases and forks of etcd have experimental flags that this table does not list.
        SettingTreatment otherwise = flag.startsWith(EXPERIMENTAL)
                ? new SettingTreatment.Ignored("it is an experimental flag of etcd")
                : null;
        return Optional.ofNullable(TREATMENTS.getOrDefault(flag, otherwise));
    }

    /** Whether the flag, one of Lockstep's or of etcd's, needs no value. */
    public boolean isSwitch(String flag) {
        return own.contains(flag)
                ? ownSwitches.contains(flag)
                : SWITCHES.contains(flag) || flag.startsWith(EXPERIMENTAL);
    }
}
