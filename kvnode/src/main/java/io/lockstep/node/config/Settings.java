package io.lockstep.node.config;

import io.lockstep.node.config.etcd.EtcdSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Every setting of {@code kv node}, once: flags, environment, settings file, checks, {@code --help} and the table in
 * docs/operate/settings.md all follow this table. Names are etcd's where the meaning is the same. {@link NodeFlags} makes the
 * node's configuration of the values.
 */
public final class Settings {
    /** In the order of the help; filled by the fields below while the class loads, and never later. */
    private static final List<Setting<?>> TABLE = new ArrayList<>();

    private static final long MAX_STATE_BYTES = 1L << 50;
    private static final long STANDARD_QUOTA_BYTES = 8L << 30;

    public static final Setting<String> NAME = add(
            "name",
            ValueKind.text("NAME"),
            "default",
            "This member's name; at the first start it must stand in --initial-cluster.");

    public static final Setting<Path> DATA_DIR =
            addWithout("data-dir", ValueKind.file("DIR"), "NAME.lockstep", "Where the node keeps everything.");

    public static final Setting<List<HostPort>> LISTEN_CLIENT_URLS = add(
            "listen-client-urls",
            ValueKind.urls(),
            "http://127.0.0.1:2379",
            "Where clients are served: http://, https://, or a socket as unix:///PATH or unixs:///PATH.");

    public static final Setting<List<HostPort>> ADVERTISE_CLIENT_URLS = addWithout(
            "advertise-client-urls",
            ValueKind.urls(),
            "--listen-client-urls",
            "How clients reach this node; the cluster passes it on to them.");

    static final Setting<List<HostPort>> LISTEN_CLIENT_HTTP_URLS = addWithout(
            "listen-client-http-urls",
            ValueKind.urls(),
            null,
            "Where the pages and the JSON gateway are served; --listen-client-urls then serves only gRPC.");

    static final Setting<List<HostPort>> LISTEN_METRICS_URLS = addWithout(
            "listen-metrics-urls",
            ValueKind.urls(),
            null,
            "Where else /metrics and the health checks are served, and nothing more.");

    static final Setting<List<HostPort>> PEER_LISTENERS = add(
            "listen-peer-urls",
            ValueKind.of("URL[,URL]", HostPort::parseList),
            "http://127.0.0.1:2380",
            "Where the other members are served.");

    /** The same setting, for those who need one URL: the first with TLS, or else the first. */
    public static final Setting<HostPort> LISTEN_PEER_URLS = new Setting<>(
            PEER_LISTENERS.name(),
            ValueKind.of("URL[,URL]", (setting, text) -> PortFlags.main(PEER_LISTENERS.parse(text))),
            PEER_LISTENERS.standardText(),
            null,
            PEER_LISTENERS.help());

    public static final Setting<HostPort> INITIAL_ADVERTISE_PEER_URLS = addWithout(
            "initial-advertise-peer-urls",
            ValueKind.url(),
            "--listen-peer-urls",
            "How the other members reach this node; one URL. After the first start, only a cluster of one can change it.");

    public static final Setting<Map<String, HostPort>> INITIAL_CLUSTER = addWithout(
            "initial-cluster",
            ValueKind.members(),
            "this member alone",
            "The members that bootstrap the cluster, the same on each; for a node that joins, itself and members that"
                    + " it can ask. Counts only while the data directory is empty.");

    public static final Setting<String> INITIAL_CLUSTER_STATE = add(
            "initial-cluster-state",
            ValueKind.oneOf("new", "existing"),
            "new",
            "What a node with an empty data directory does. new: bootstrap a cluster. existing: join a running one.");

    public static final Setting<String> INITIAL_CLUSTER_TOKEN = add(
            "initial-cluster-token",
            ValueKind.text("TOKEN"),
            "lockstep-cluster",
            "Tells apart clusters that are bootstrapped with the same addresses.");

    public static final Setting<String> DISCOVERY_SRV = addWithout(
            "discovery-srv",
            ValueKind.text("DOMAIN"),
            null,
            "In place of --initial-cluster: the domain whose SRV records name the members.");

    public static final Setting<String> DISCOVERY_SRV_NAME = addWithout(
            "discovery-srv-name",
            ValueKind.text("SUFFIX"),
            null,
            "For several clusters in one domain: the suffix of the records' service, as in etcd-server-SUFFIX.");

    public static final Setting<Boolean> FORCE_NEW_CLUSTER = add(
            "force-new-cluster",
            ValueKind.yesOrNo(),
            "false",
            "When the majority is lost for good: removes all other members, and keeps all that this member's log holds."
                    + " Acts once, until the node has started without it.");

    public static final Setting<Boolean> REPLACE_LOST_MEMBERS = add(
            "replace-lost-members",
            ValueKind.yesOrNo(),
            "false",
            "A member that starts with an empty data directory is replaced by a new one under the same name and"
                    + " address. Give it to all members.");

    public static final Setting<Long> HEARTBEAT_INTERVAL = add(
            "heartbeat-interval",
            ValueKind.number("milliseconds", 10, 10_000),
            "100",
            "How often the leader sends a sign of life.");

    public static final Setting<Long> ELECTION_TIMEOUT = add(
            "election-timeout",
            ValueKind.number("milliseconds", 50, 50_000, "5 times --heartbeat-interval to 50000 milliseconds"),
            "1000",
            "Silence after which a new leader is elected.");

    public static final Setting<Double> MAX_CLOCK_DRIFT = add(
            "max-clock-drift",
            ValueKind.percent(0, 50),
            "1",
            "How much the rate of this machine's clock may be off; staleness bounds allow for it.");

    public static final Setting<Long> MAX_REQUEST_BYTES = add(
            "max-request-bytes", ValueKind.number("bytes", 1_024, 64 << 20), "1572864", "A write may not be larger.");

    public static final Setting<Long> MAX_TXN_OPS = add(
            "max-txn-ops",
            ValueKind.number("count", 1, 100_000, "1 to 100000"),
            "128",
            "Compares and operations of a transaction, each.");

    /** Up to etcd's own default, which means: any number. */
    public static final Setting<Long> MAX_CONCURRENT_STREAMS = add(
            "max-concurrent-streams",
            ValueKind.number("count", 1, (1L << 32) - 1, "1 to 4294967295"),
            "8192",
            "Calls that one connection may have open; its client keeps the others back.");

    public static final Setting<Long> SNAPSHOT_COUNT = add(
            "snapshot-count",
            ValueKind.number("entries", 10, 100_000_000),
            "500000",
            "Log entries after which a snapshot is taken.");

    public static final Setting<Long> SNAPSHOT_LOG_BYTES = add(
            "snapshot-log-bytes",
            ValueKind.number("bytes", 1 << 10, 1L << 40),
            "268435456",
            "Size of the log at which a snapshot is taken, whatever --snapshot-count says.");

    public static final Setting<Long> LOG_MARGIN = add(
            "log-margin",
            ValueKind.number("entries", 0, 100_000_000),
            "10000",
            "Log entries kept behind a snapshot for members that are a little behind.");

    public static final Setting<Duration> WATCH_PROGRESS_INTERVAL = add(
            "experimental-watch-progress-notify-interval",
            ValueKind.time("100ms", "24h"),
            "10m",
            "How long a watch that asked for progress waits without any answer; up to a tenth is added.");

    public static final Setting<Long> MAX_LEARNERS = add(
            "experimental-max-learners",
            ValueKind.number("count", 1, 100, "1 to 100"),
            "1",
            "Learners that the cluster may have, when one more is added through this node.");

    public static final Setting<Long> QUOTA_BACKEND_BYTES = add(
            "quota-backend-bytes",
            new ValueKind<>(
                    "BYTES",
                    "Up to " + MAX_STATE_BYTES + " bytes",
                    Settings::quota,
                    bytes -> bytes >= 0 && bytes <= MAX_STATE_BYTES,
                    String::valueOf),
            Long.toString(STANDARD_QUOTA_BYTES),
            "What the state may take (tables and memtables) before writes are refused with \"database space exceeded\"."
                    + " 0: the default; below 0: no bound.");

    public static final Setting<Long> MIN_FREE_BYTES = addWithout(
            "min-free-bytes",
            ValueKind.number("bytes", 0, MAX_STATE_BYTES),
            "256 MiB, or a twentieth of a smaller disk",
            "Writes are refused, on all members, while less is free on the disk of the data directory. 0: no bound.");

    public static final Setting<String> AUTO_COMPACTION_MODE = add(
            "auto-compaction-mode",
            ValueKind.oneOf("periodic", "revision"),
            "periodic",
            "Whether the retention is a time (periodic) or a number of revisions.");

    public static final Setting<String> AUTO_COMPACTION_RETENTION = add(
            "auto-compaction-retention",
            ValueKind.text("RETENTION"),
            "0",
            "How much history is kept: hours, or a time such as 30m; or revisions. 0: all of it. The leader compacts"
                    + " every hour, or once per retention if that is shorter; by revisions every 5 minutes.");

    public static final Setting<Duration> CORRUPT_CHECK_TIME = add(
            "corrupt-check-time",
            ValueKind.time(),
            "1h",
            "How often the leader compares the members' states. 0: only a member that starts does.");

    static final Setting<FeatureGates> FEATURE_GATES = addWithout(
            "feature-gates",
            ValueKind.of("NAME=true|false[,...]", FeatureGates::parse),
            null,
            "The gates of etcd. InitialCorruptCheck and LeaseCheckpoint are always on. With CompactHashCheck, a"
                    + " --corrupt-check-time of 0 counts as the default. The others change nothing.");

    public static final Setting<TokenSettings> AUTH_TOKEN = add(
            "auth-token",
            ValueKind.of("simple|jwt,...", (setting, text) -> TokenSettings.parse(text)),
            "simple",
            "What clients get for their password: simple, or jwt,sign-method=RS256,pub-key=PEM,priv-key=PEM,ttl=5m.");

    public static final Setting<Long> AUTH_TOKEN_TTL = add(
            "auth-token-ttl",
            ValueKind.number("seconds", 1, Integer.MAX_VALUE, "At least 1 second"),
            "300",
            "A simple token that was not used for so long ends.");

    public static final Setting<Long> BCRYPT_COST = add(
            "bcrypt-cost",
            ValueKind.number("cost", 4, 31, "4 to 31"),
            "10",
            "Work of hashing a password: each step doubles it.");

    public static final Setting<Boolean> CLIENT_CERT_AUTH = add(
            "client-cert-auth",
            ValueKind.yesOrNo(),
            "false",
            "A caller without a token is the user that the client certificate names (CN); not over HTTP. Needs"
                    + " --trusted-ca-file.");

    public static final Setting<Path> CERT_FILE = addFile("cert-file", "Certificate of the client port.");

    public static final Setting<Path> KEY_FILE = addFile("key-file", "Private key of the client port.");

    public static final Setting<Path> TRUSTED_CA_FILE = addFile(
            "trusted-ca-file", "Clients must show a certificate signed by a CA in this file, which may hold several.");

    static final Setting<Boolean> AUTO_TLS = add(
            "auto-tls",
            ValueKind.yesOrNo(),
            "false",
            "Without --cert-file, the client port generates a self-signed certificate in the data directory.");

    static final Setting<Path> CLIENT_CRL_FILE = addWithout(
            "client-crl-file", ValueKind.file("FILE"), null, "Revoked certificates of clients, as PEM or DER.");

    static final Setting<List<String>> CLIENT_CERT_ALLOWED_CN =
            addList("client-cert-allowed-cn", "NAME", "A client's certificate must have one of these common names.");

    static final Setting<List<String>> CLIENT_CERT_ALLOWED_HOSTNAME = addList(
            "client-cert-allowed-hostname", "HOST", "A client's certificate must be valid for one of these hosts.");

    public static final Setting<Path> PEER_CERT_FILE = addFile(
            "peer-cert-file",
            "Certificate of the peer port, both ways. Without it anyone who reaches the peer port is believed.");

    public static final Setting<Path> PEER_KEY_FILE = addFile("peer-key-file", "Private key of the peer port.");

    public static final Setting<Path> PEER_TRUSTED_CA_FILE =
            addFile("peer-trusted-ca-file", "Members must show a certificate signed by a CA in this file.");

    public static final Setting<Boolean> PEER_CLIENT_CERT_AUTH = add(
            "peer-client-cert-auth",
            ValueKind.yesOrNo(),
            "false",
            "Insists on --peer-trusted-ca-file, with which members are always asked for a certificate.");

    static final Setting<Path> PEER_CLIENT_CERT_FILE = addFile(
            "peer-client-cert-file",
            "Shown in place of --peer-cert-file when this member connects to another. Give it to all members or none.");

    static final Setting<Path> PEER_CLIENT_KEY_FILE =
            addFile("peer-client-key-file", "Private key of --peer-client-cert-file.");

    static final Setting<Boolean> PEER_AUTO_TLS = add(
            "peer-auto-tls",
            ValueKind.yesOrNo(),
            "false",
            "Without --peer-cert-file, the peer port generates a self-signed certificate. This encrypts, and checks"
                    + " nobody.");

    static final Setting<Path> PEER_CRL_FILE = addWithout(
            "peer-crl-file", ValueKind.file("FILE"), null, "Revoked certificates of members, as PEM or DER.");

    static final Setting<List<String>> PEER_CERT_ALLOWED_CN =
            addList("peer-cert-allowed-cn", "NAME", "A member's certificate must have one of these common names.");

    static final Setting<List<String>> PEER_CERT_ALLOWED_HOSTNAME = addList(
            "peer-cert-allowed-hostname", "HOST", "A member's certificate must be valid for one of these hosts.");

    static final Setting<Long> SELF_SIGNED_CERT_VALIDITY = add(
            "self-signed-cert-validity",
            ValueKind.number("years", 0, 1_000),
            "1",
            "How long a generated certificate is valid. 0: the default.");

    static final Setting<String> TLS_MIN_VERSION = add(
            "tls-min-version",
            ValueKind.oneOf("TLS1.0", "TLS1.1", "TLS1.2", "TLS1.3"),
            "TLS1.2",
            "The oldest TLS that both ports accept; they never accept one before 1.2.");

    static final Setting<String> TLS_MAX_VERSION = add(
            "tls-max-version", ValueKind.oneOf("TLS1.2", "TLS1.3"), "TLS1.3", "The newest TLS that both ports accept.");

    static final Setting<List<String>> CIPHER_SUITES = addList(
            "cipher-suites",
            "SUITE",
            "Limits the suites of TLS 1.2 on both ports, by names like TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.");

    static final Setting<List<String>> CORS = addList(
            "cors", "ORIGIN", "Only web pages of these origins may read answers over HTTP. Without it, all may.");

    static final Setting<List<String>> HOST_WHITELIST = addList(
            "host-whitelist",
            "HOST",
            "HTTP without TLS is answered only under these host names. Without it, under all.");

    static final Setting<Boolean> ENABLE_GRPC_GATEWAY =
            add("enable-grpc-gateway", ValueKind.yesOrNo(), "true", "Whether the API is also served as JSON.");

    static final Setting<Boolean> STRICT_JSON = addWithout(
            "strict-json",
            ValueKind.yesOrNo(),
            "true if started as etcd, otherwise false",
            "Answers in JSON have only etcd's fields, unless the request used one of Lockstep's options.");

    public static final Setting<Path> SITE_CACERT = addFile(
            "site-cacert",
            "Who signed the certificates of the site that this one follows. Without it those that Java trusts.");

    public static final Setting<Path> SITE_CERT =
            addFile("site-cert", "Certificate that this node shows to the site that it follows.");

    public static final Setting<Path> SITE_KEY = addFile("site-key", "Private key of --site-cert.");

    public static final Setting<String> SITE_USER = addWithout(
            "site-user",
            ValueKind.text("NAME"),
            null,
            "User of the site that this one follows; needs permission to read all keys there.");

    public static final Setting<Path> SITE_PASSWORD_FILE = addWithout(
            "site-password-file", ValueKind.file("FILE"), null, "Holds the password of --site-user and nothing else.");

    public static final Setting<Duration> SITE_LEASE = addWithout(
            "site-lease",
            ValueKind.time("3s", "10m"),
            null,
            "This site serves only while each standby has confirmed it within this time. So it stops before a standby is"
                    + " promoted.");

    public static final Setting<String> LOG_LEVEL = add(
            "log-level",
            ValueKind.oneOf("debug", "info", "warn", "error", "panic", "fatal"),
            "info",
            "What is logged: this and worse.");

    public static final Setting<String> LOG_FORMAT = add(
            "log-format",
            ValueKind.oneOf("console", "json"),
            "console",
            "How the log is written: console, lines of text; or json, one object a line.");

    public static final Setting<Path> CONFIG_FILE = addWithout(
            "config-file",
            ValueKind.file("FILE"),
            null,
            "Settings in YAML, like \"data-dir: /var/lib/lockstep\"; flags and environment go before it.");

    /** Resolves etcd's names against this table, so it must be initialised after the last setting. */
    static final EtcdSettings ETCD = new EtcdSettings(
            names(),
            TABLE.stream()
                    .filter(setting -> setting.kind().isSwitch())
                    .map(Setting::name)
                    .collect(Collectors.toUnmodifiableSet()));

    private Settings() {}

    private static <T> Setting<T> add(String name, ValueKind<T> kind, String standard, String help) {
        return add(new Setting<>(name, kind, standard, null, help));
    }

    /** @param standardWords what holds where nothing is given; null: nothing */
    private static <T> Setting<T> addWithout(
            String name, ValueKind<T> kind, @Nullable String standardWords, String help) {
        return add(new Setting<>(name, kind, null, standardWords, help));
    }

    private static Setting<Path> addFile(String name, String help) {
        return addWithout(name, ValueKind.file("PEM"), null, help);
    }

    private static Setting<List<String>> addList(String name, String label, String help) {
        return addWithout(name, ValueKind.list(label), null, help);
    }

    private static <T> Setting<T> add(Setting<T> setting) {
        TABLE.add(setting);
        return setting;
    }

    /** etcd's way to write it: 0 is the default, and a negative number no bound, which {@link Upkeep} has as 0. */
    private static long quota(String setting, String text) {
        long given = ValueKind.whole(setting, text);
        return given == 0 ? STANDARD_QUOTA_BYTES : Math.max(0, given);
    }

    public static List<Setting<?>> all() {
        return Collections.unmodifiableList(TABLE);
    }

    static Optional<Setting<?>> named(String name) {
        return TABLE.stream().filter(setting -> setting.name().equals(name)).findAny();
    }

    /** Of all settings, without dashes. */
    public static Set<String> names() {
        return TABLE.stream().map(Setting::name).collect(Collectors.toUnmodifiableSet());
    }

    /** Where a member keeps everything if nobody says where. */
    public static Path standardDataDirectory(String member) {
        return Path.of(member + ".lockstep");
    }
}
