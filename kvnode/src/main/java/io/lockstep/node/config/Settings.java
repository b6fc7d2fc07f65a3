package io.lockstep.node.config;

import static io.lockstep.node.config.EtcdValueQuirk.BOUNDED;
import static io.lockstep.node.config.EtcdValueQuirk.LITERAL;
import static io.lockstep.node.config.EtcdValueQuirk.NANOS;
import static io.lockstep.node.config.EtcdValueQuirk.OPTIONAL;

import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.config.etcd.EtcdSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The table of all settings of {@code kv node}. Flags, variables, the settings file, range checks, {@code --help} and
 * the sample file are derived from it, and {@link NodeFlags} builds the node's configuration from
 * the values. A setting has etcd's name if it has the same meaning.
 *
 * <p>Don't use this class in new programs. It is public only for compatibility.
 */
public final class Settings {
    /** The settings in the order of the help. The fields below fill this list while the class loads. */
    private static final List<Setting<?>> TABLE = new ArrayList<>();

    /** The quirks of each row, by its name. They are not part of {@link Setting}, which is public. */
    private static final Map<String, Set<EtcdValueQuirk>> QUIRKS = new HashMap<>();

    private static final long MAX_STATE_BYTES = 1L << 50;
    private static final long STANDARD_QUOTA_BYTES = 8L << 30;

    public static final Setting<String> NAME = add(
            "name",
            ValueKind.text("NAME"),
            "default",
            "This member's name. At the first start, --initial-cluster must list it.",
            LITERAL);

    public static final Setting<Path> DATA_DIR = addWithout(
            "data-dir",
            ValueKind.file("DIR"),
            "NAME.lockstep",
            "The directory in which the node stores all its data.",
            LITERAL);

    public static final Setting<List<HostPort>> LISTEN_CLIENT_URLS = add(
            "listen-client-urls",
            ValueKind.urls(),
            "http://127.0.0.1:2379",
            "The URLs on which the node listens for clients: http://, https://, or a Unix socket as"
                    + " unix:///PATH or unixs:///PATH.");

    public static final Setting<List<HostPort>> ADVERTISE_CLIENT_URLS = addWithout(
            "advertise-client-urls",
            ValueKind.urls(),
            "--listen-client-urls",
            "The URLs by which clients reach this node. They are published in the member list.");

    static final Setting<List<HostPort>> LISTEN_CLIENT_HTTP_URLS = addWithout(
            "listen-client-http-urls",
            ValueKind.urls(),
            null,
            "Separate URLs for the HTTP endpoints and the JSON gateway. If set, --listen-client-urls serves"
                    + " only gRPC.");

    static final Setting<List<HostPort>> LISTEN_METRICS_URLS = addWithout(
            "listen-metrics-urls",
            ValueKind.urls(),
            null,
            "Additional URLs that serve only /metrics and the health checks.");

    static final Setting<List<HostPort>> PEER_LISTENERS = add(
            "listen-peer-urls",
            ValueKind.of("URL[,URL]", HostPort::parseList),
            "http://127.0.0.1:2380",
            "The URLs on which the node listens for the other members.");

    /** The setting {@link #PEER_LISTENERS}, reduced to a single URL: the first one with TLS, or else the first one. */
    public static final Setting<HostPort> LISTEN_PEER_URLS = new Setting<>(
            PEER_LISTENERS.name(),
            ValueKind.of("URL[,URL]", (setting, text) -> PortFlags.main(PEER_LISTENERS.parse(text))),
            PEER_LISTENERS.standardText(),
            null,
            PEER_LISTENERS.help());

    public static final Setting<HostPort> INITIAL_ADVERTISE_PEER_URLS = addWithout(
            "initial-advertise-peer-urls",
            ValueKind.of(
                    "URL[,URL]",
                    (setting, text) -> PeerUrls.ofMember(setting, text).get(0)),
            "--listen-peer-urls",
            "The URLs by which the other members reach this node. If they change after the first start, record"
                    + " that with \"kv member update\".");

    public static final Setting<Map<String, HostPort>> INITIAL_CLUSTER = addWithout(
            "initial-cluster",
            ValueKind.of("NAME=URL[,NAME=URL]", PeerUrls::mainOfCluster),
            "this member alone",
            "The members that bootstrap the cluster; give the same list to each. A node that joins lists"
                    + " itself and some running members. Used only while the data directory is empty.");

    public static final Setting<String> INITIAL_CLUSTER_STATE = add(
            "initial-cluster-state",
            ValueKind.oneOf("new", "existing"),
            "new",
            "What a node with an empty data directory does. new: bootstrap a cluster. existing: join a running one.");

    public static final Setting<String> INITIAL_CLUSTER_TOKEN = add(
            "initial-cluster-token",
            ValueKind.text("TOKEN"),
            "lockstep-cluster",
            "A name that distinguishes clusters that are bootstrapped with the same addresses.",
            LITERAL);

    public static final Setting<String> DISCOVERY_SRV = addWithout(
            "discovery-srv",
            ValueKind.text("DOMAIN"),
            null,
            "The domain whose DNS SRV records list the first members, instead of --initial-cluster.");

    public static final Setting<String> DISCOVERY_SRV_NAME = addWithout(
            "discovery-srv-name",
            ValueKind.text("SUFFIX"),
            null,
            "Selects one of several clusters in the domain of --discovery-srv: the records are named"
                    + " etcd-server-SUFFIX.");

    public static final Setting<Boolean> FORCE_NEW_CLUSTER = add(
            "force-new-cluster",
            ValueKind.yesOrNo(),
            "false",
            "Recovers from the permanent loss of the majority: removes all other members, and keeps"
                    + " everything in this member's log. It takes effect again only after a start without it.");

    public static final Setting<Boolean> REPLACE_LOST_MEMBERS = add(
            "replace-lost-members",
            ValueKind.yesOrNo(),
            "false",
            "If a member starts with an empty data directory, replaces it automatically by a new member with"
                    + " the same name and address. Set it on all members.");

    public static final Setting<Long> HEARTBEAT_INTERVAL = add(
            "heartbeat-interval",
            ValueKind.number("milliseconds", 10, 10_000),
            "100",
            "How often the leader sends a heartbeat.",
            BOUNDED);

    public static final Setting<Long> ELECTION_TIMEOUT = add(
            "election-timeout",
            ValueKind.number("milliseconds", 50, 50_000, "5 times --heartbeat-interval to 50000 milliseconds"),
            "1000",
            "How long a follower waits without hearing from the leader before it starts an election.",
            BOUNDED);

    public static final Setting<Boolean> SLOW_LEADER_HANDOVER = add(
            "slow-leader-handover",
            ValueKind.yesOrNo(),
            "true",
            "Hands over leadership if another voter would commit writes several times faster.");

    public static final Setting<Double> MAX_CLOCK_DRIFT = add(
            "max-clock-drift",
            ValueKind.percent(0, 50),
            "1",
            "How much too fast or too slow this machine's clock may run. Bounds on the staleness of reads"
                    + " include this margin.");

    public static final Setting<Long> MAX_REQUEST_BYTES = add(
            "max-request-bytes",
            ValueKind.number("bytes", 1_024, 64 << 20),
            "1572864",
            "The maximum size of a write request.",
            BOUNDED);

    public static final Setting<Long> MAX_TXN_OPS = add(
            "max-txn-ops",
            ValueKind.number("count", 1, 100_000, "1 to 100000"),
            "128",
            "The maximum number of comparisons in a transaction, and of operations in each of its branches.",
            BOUNDED);

    /** The upper bound of this setting is etcd's default value, which in etcd means "unlimited". */
    public static final Setting<Long> MAX_CONCURRENT_STREAMS = add(
            "max-concurrent-streams",
            ValueKind.number("count", 1, (1L << 32) - 1, "1 to 4294967295"),
            "8192",
            "The maximum number of open calls on one connection. Further calls wait in the client.",
            BOUNDED);

    static final Setting<Duration> GRPC_KEEPALIVE_INTERVAL = add(
            "grpc-keepalive-interval",
            ValueKind.time(),
            "2h",
            "How long a client's connection may be idle before the node pings it; 10s at least.",
            BOUNDED,
            NANOS);

    static final Setting<Duration> GRPC_KEEPALIVE_TIMEOUT = add(
            "grpc-keepalive-timeout",
            ValueKind.time(),
            "20s",
            "How long a client may take to answer that ping before its connection is closed.",
            BOUNDED,
            NANOS);

    public static final Setting<Long> SNAPSHOT_COUNT = add(
            "snapshot-count",
            ValueKind.number("entries", 10, 100_000_000),
            "500000",
            "The number of log entries after which a snapshot is taken.",
            BOUNDED);

    public static final Setting<Long> SNAPSHOT_LOG_BYTES = add(
            "snapshot-log-bytes",
            ValueKind.number("bytes", 1 << 10, 1L << 40),
            "268435456",
            "The size of the log at which a snapshot is taken, even if --snapshot-count is not reached.");

    public static final Setting<Long> LOG_MARGIN = add(
            "log-margin",
            ValueKind.number("entries", 0, 100_000_000),
            "10000",
            "The number of log entries kept from before a snapshot, so that a slightly lagging member does"
                    + " not need the snapshot.");

    public static final Setting<Duration> WATCH_PROGRESS_INTERVAL = add(
            "experimental-watch-progress-notify-interval",
            ValueKind.time("100ms", "24h"),
            "10m",
            "How often an idle watch gets a progress notification, if it asked for them. Up to a tenth is"
                    + " added at random.",
            BOUNDED,
            NANOS);

    public static final Setting<Long> MAX_LEARNERS = add(
            "experimental-max-learners",
            ValueKind.number("count", 1, 100, "1 to 100"),
            "1",
            "The maximum number of learners in the cluster, checked when a member is added through this node.",
            BOUNDED);

    public static final Setting<Long> QUOTA_BACKEND_BYTES = add(
            "quota-backend-bytes",
            new ValueKind<>(
                    "BYTES",
                    "Up to " + MAX_STATE_BYTES + " bytes",
                    Settings::quota,
                    bytes -> bytes >= 0 && bytes <= MAX_STATE_BYTES,
                    String::valueOf),
            Long.toString(STANDARD_QUOTA_BYTES),
            "The maximum size of the state, in RocksDB's files. Above it, writes are refused"
                    + " with \"database space exceeded\". 0 means the default of 8 GiB, and a negative number means"
                    + " unlimited.",
            BOUNDED);

    public static final Setting<Long> MIN_FREE_BYTES = addWithout(
            "min-free-bytes",
            ValueKind.number("bytes", 0, MAX_STATE_BYTES),
            "256 MiB, or a twentieth of a smaller disk",
            "The free space that the disk of the data directory must keep. Below it, all members refuse"
                    + " writes. 0 turns the check off.");

    public static final Setting<String> AUTO_COMPACTION_MODE = add(
            "auto-compaction-mode",
            ValueKind.oneOf("periodic", "revision"),
            "periodic",
            "Whether --auto-compaction-retention is a time (periodic) or a number of revisions (revision).",
            OPTIONAL);

    public static final Setting<String> AUTO_COMPACTION_RETENTION = add(
            "auto-compaction-retention",
            ValueKind.text("RETENTION"),
            "0",
            "How much history is kept; 0 keeps all of it. In periodic mode, a number of hours or a time such"
                    + " as 30m: the leader compacts that often, and at least every hour. In revision mode, a number of"
                    + " revisions: it compacts every 5 minutes.");

    public static final Setting<Duration> CORRUPT_CHECK_TIME = add(
            "corrupt-check-time",
            ValueKind.time(),
            "1h",
            "How often the leader compares the members' states to detect corruption. With 0, they are"
                    + " compared only when a member starts.",
            BOUNDED,
            NANOS);

    public static final Setting<String> ARCHIVE = addWithout(
            "archive",
            ValueKind.text("URL"),
            null,
            "Where the leader archives all changes, so that the cluster can be restored to any time: a folder that all"
                    + " members share, or s3://BUCKET/PREFIX. Set it on all members.");

    static final Setting<Duration> ARCHIVE_RETENTION = add(
            "archive-retention",
            ValueKind.time("1h", "36500d"),
            "14d",
            "How far back the archive can be restored. Older objects are deleted.");

    public static final Setting<Path> ARCHIVE_KEY_FILE = addWithout(
            "archive-key-file",
            ValueKind.file("FILE"),
            null,
            "Encrypts the archive with the first key in this file. Further lines hold older keys.");

    static final Setting<Duration> ARCHIVE_INTERVAL = add(
            "archive-interval",
            ValueKind.time("100ms", "1m"),
            "10s",
            "How often the leader adds the newest changes to the archive.");

    static final Setting<FeatureGates> FEATURE_GATES = addWithout(
            "feature-gates",
            ValueKind.of("NAME=true|false[,...]", FeatureGates::parse),
            null,
            "etcd's feature gates. InitialCorruptCheck and LeaseCheckpoint are always on. CompactHashCheck"
                    + " replaces a --corrupt-check-time of 0 by the default. The other gates have no effect.");

    public static final Setting<TokenSettings> AUTH_TOKEN = add(
            "auth-token",
            ValueKind.of("simple|none|jwt,...", (setting, text) -> TokenSettings.parse(text)),
            "simple",
            "The kind of token that a client gets when it logs in: simple, or"
                    + " jwt,sign-method=RS256,pub-key=PEM,priv-key=PEM,ttl=5m. With none, passwords don't work, and"
                    + " only certificates identify users.");

    public static final Setting<Long> AUTH_TOKEN_TTL = add(
            "auth-token-ttl",
            ValueKind.number("seconds", 1, Integer.MAX_VALUE, "At least 1 second"),
            "300",
            "How long a simple token stays valid after its last use.",
            BOUNDED);

    public static final Setting<Long> BCRYPT_COST = add(
            "bcrypt-cost",
            ValueKind.number("cost", 4, 31, "4 to 31"),
            "10",
            "The bcrypt cost of hashing a password. Each step doubles the time.");

    public static final Setting<Boolean> CLIENT_CERT_AUTH = add(
            "client-cert-auth",
            ValueKind.yesOrNo(),
            "false",
            "Authenticates a gRPC client that has no token as the user in its certificate's common name (CN)."
                    + " Does not apply to HTTP. Needs --trusted-ca-file.");

    public static final Setting<Path> CERT_FILE = addFile("cert-file", "The TLS certificate of the client port.");

    public static final Setting<Path> KEY_FILE = addFile("key-file", "The private key of --cert-file.");

    public static final Setting<Path> TRUSTED_CA_FILE =
            addFile("trusted-ca-file", "Clients must present a certificate signed by one of the CAs in this file.");

    static final Setting<Boolean> AUTO_TLS = add(
            "auto-tls",
            ValueKind.yesOrNo(),
            "false",
            "Generates a self-signed certificate for the client port in the data directory, unless"
                    + " --cert-file is given.");

    static final Setting<Path> CLIENT_CRL_FILE = addWithout(
            "client-crl-file",
            ValueKind.file("FILE"),
            null,
            "A list of revoked client certificates (CRL), as PEM or DER.");

    static final Setting<List<String>> CLIENT_CERT_ALLOWED_CN =
            addList("client-cert-allowed-cn", "NAME", "A client's certificate must have one of these common names.");

    static final Setting<List<String>> CLIENT_CERT_ALLOWED_HOSTNAME = addList(
            "client-cert-allowed-hostname", "HOST", "A client's certificate must be valid for one of these hosts.");

    public static final Setting<Path> PEER_CERT_FILE = addFile(
            "peer-cert-file",
            "The TLS certificate for connections to and from other members. Without it, anyone who can reach"
                    + " the peer port is trusted as a member.");

    public static final Setting<Path> PEER_KEY_FILE = addFile("peer-key-file", "The private key of --peer-cert-file.");

    public static final Setting<Path> PEER_TRUSTED_CA_FILE = addFile(
            "peer-trusted-ca-file", "Members must present a certificate signed by one of the CAs in this file.");

    public static final Setting<Boolean> PEER_CLIENT_CERT_AUTH = add(
            "peer-client-cert-auth",
            ValueKind.yesOrNo(),
            "false",
            "Refuses to start without --peer-trusted-ca-file. With that file, members must always present a"
                    + " certificate.");

    static final Setting<Path> PEER_CLIENT_CERT_FILE = addFile(
            "peer-client-cert-file",
            "The certificate that this member presents when it connects to another, instead of"
                    + " --peer-cert-file. Set it on all members or on none.");

    static final Setting<Path> PEER_CLIENT_KEY_FILE =
            addFile("peer-client-key-file", "The private key of --peer-client-cert-file.");

    static final Setting<Boolean> PEER_AUTO_TLS = add(
            "peer-auto-tls",
            ValueKind.yesOrNo(),
            "false",
            "Generates a self-signed certificate for the peer port, unless --peer-cert-file is given."
                    + " Connections are then encrypted, but members are not authenticated.");

    static final Setting<Path> PEER_CRL_FILE = addWithout(
            "peer-crl-file",
            ValueKind.file("FILE"),
            null,
            "A list of revoked member certificates (CRL), as PEM or DER.");

    static final Setting<List<String>> PEER_CERT_ALLOWED_CN =
            addList("peer-cert-allowed-cn", "NAME", "A member's certificate must have one of these common names.");

    static final Setting<List<String>> PEER_CERT_ALLOWED_HOSTNAME = addList(
            "peer-cert-allowed-hostname", "HOST", "A member's certificate must be valid for one of these hosts.");

    static final Setting<Boolean> PEER_SKIP_CLIENT_SAN_VERIFICATION = add(
            "peer-skip-client-san-verification",
            ValueKind.yesOrNo(),
            "false",
            "Accepts members that connect from an address that their certificate does not name, as they do through"
                    + " a proxy or NAT.");

    static final Setting<Long> SELF_SIGNED_CERT_VALIDITY = add(
            "self-signed-cert-validity",
            ValueKind.number("years", 0, 1_000),
            "1",
            "How long a certificate generated by --auto-tls or --peer-auto-tls is valid. 0 means the default.",
            BOUNDED);

    static final Setting<String> TLS_MIN_VERSION = add(
            "tls-min-version",
            ValueKind.oneOf("TLS1.0", "TLS1.1", "TLS1.2", "TLS1.3"),
            "TLS1.2",
            "The oldest TLS version that the client and peer ports accept. Versions before 1.2 are never accepted.",
            OPTIONAL);

    static final Setting<String> TLS_MAX_VERSION = add(
            "tls-max-version",
            ValueKind.oneOf("TLS1.2", "TLS1.3"),
            "TLS1.3",
            "The newest TLS version that the client and peer ports accept.",
            OPTIONAL);

    static final Setting<List<String>> CIPHER_SUITES = addList(
            "cipher-suites",
            "SUITE",
            "The TLS 1.2 cipher suites that the client and peer ports accept, such as"
                    + " TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.");

    static final Setting<List<String>> CORS = addList(
            "cors",
            "ORIGIN",
            "The origins whose web pages may send requests (CORS), or * for all. If not set, no page may.");

    static final Setting<List<String>> HOST_WHITELIST = addList(
            "host-whitelist",
            "HOST",
            "The names that the Host header of an HTTP request without TLS may have. If not set, any name is"
                    + " accepted.");

    static final Setting<Boolean> ENABLE_GRPC_GATEWAY =
            add("enable-grpc-gateway", ValueKind.yesOrNo(), "true", "Whether the API is also served as JSON.");

    static final Setting<Boolean> STRICT_JSON = addWithout(
            "strict-json",
            ValueKind.yesOrNo(),
            "true if started as etcd, otherwise false",
            "Leaves Lockstep's own fields out of JSON responses, unless the request used one of Lockstep's options.");

    static final Setting<String> SNAPSHOT_FORMAT = add(
            "snapshot-format",
            ValueKind.oneOf("lockstep", "etcd"),
            "lockstep",
            "The format of the backups that etcd's clients get. Only etcd's format can be read by etcd's tools. Lockstep's own"
                    + " clients always get the full format.");

    static final Setting<String> REPORTED_ETCD_VERSION = add(
            "reported-etcd-version",
            ValueKind.of(
                    "VERSION",
                    (setting, text) -> EtcdApiVersion.parse(text)
                            .orElseThrow(() -> ConfigException.of(
                                    setting,
                                    text,
                                    "is not a version of etcd from 3.4.0 on, with three numbers, such as 3.5.30"))
                            .text()),
            EtcdApiVersion.DEFAULT.text(),
            "The version of etcd that this node reports, for a program that demands another one. The calls of all"
                    + " versions keep working.");

    public static final Setting<Path> SITE_CACERT = addFile(
            "site-cacert",
            "The CAs that signed the certificates of other sites: the one that this site follows, and those with"
                    + " which it shares a prefix. If not set, the CAs that Java trusts are used.");

    public static final Setting<Path> SITE_CERT =
            addFile("site-cert", "The certificate that this node presents to other sites.");

    public static final Setting<Path> SITE_KEY = addFile("site-key", "The private key of --site-cert.");

    public static final Setting<String> SITE_USER = addWithout(
            "site-user",
            ValueKind.text("NAME"),
            null,
            "The user as which this node logs in at other sites. The user must be allowed to read all keys at the"
                    + " site that this one follows, and a shared prefix at its peers.");

    public static final Setting<Path> SITE_PASSWORD_FILE = addWithout(
            "site-password-file",
            ValueKind.file("FILE"),
            null,
            "A file that contains only the password of --site-user.");

    public static final Setting<Duration> SITE_LEASE = addWithout(
            "site-lease",
            ValueKind.time("3s", "10m"),
            null,
            "If set, a leading site serves only while every standby has confirmed it within this time. It"
                    + " therefore stops before a standby is promoted.");

    public static final Setting<Boolean> SITE_ALLOW_OPEN = add(
            "site-allow-open",
            ValueKind.yesOrNo(),
            "false",
            "Lets this site follow, take over from or share a prefix with a site whose authentication or client"
                    + " certificates it lacks. Anybody who reaches this site can then use that site's keys.");

    public static final Setting<String> LOG_LEVEL = add(
            "log-level",
            ValueKind.oneOf("debug", "info", "warn", "error", "panic", "fatal"),
            "info",
            "The lowest severity that is logged.",
            OPTIONAL);

    public static final Setting<String> LOG_FORMAT = add(
            "log-format",
            ValueKind.oneOf("console", "json"),
            "console",
            "The format of the log: console for lines of text, or json for one object per line.",
            OPTIONAL);

    static final Setting<Duration> WARNING_APPLY_DURATION = add(
            "warning-apply-duration",
            ValueKind.time(),
            "100ms",
            "A call is logged as slow if this member takes this long to read or to apply it. 0 means the default.",
            BOUNDED,
            NANOS);

    static final Setting<Duration> WARNING_UNARY_REQUEST_DURATION = add(
            "warning-unary-request-duration",
            ValueKind.time(),
            "300ms",
            "A call on keys or leases is logged as slow if it takes this long in all. 0 means the default.",
            BOUNDED,
            NANOS);

    public static final Setting<Path> CONFIG_FILE = addWithout(
            "config-file",
            ValueKind.file("FILE"),
            null,
            "A YAML file with settings, such as \"data-dir: /var/lib/lockstep\". Flags and LOCKSTEP_"
                    + " variables override it.");

    /** Resolves etcd's names against this table, so it must be initialised after the last setting. */
    static final EtcdSettings ETCD = new EtcdSettings(
            names(),
            TABLE.stream()
                    .filter(setting -> setting.kind().isSwitch())
                    .map(Setting::name)
                    .collect(Collectors.toUnmodifiableSet()));

    private Settings() {}

    private static <T> Setting<T> add(
            String name, ValueKind<T> kind, String standard, String help, EtcdValueQuirk... quirks) {
        return add(new Setting<>(name, kind, standard, null, help), quirks);
    }

    /**
     * Adds a setting that has no fixed default.
     *
     * @param standardWords describes in words what applies if the setting is not given; null if nothing does
     */
    private static <T> Setting<T> addWithout(
            String name, ValueKind<T> kind, @Nullable String standardWords, String help, EtcdValueQuirk... quirks) {
        return add(new Setting<>(name, kind, null, standardWords, help), quirks);
    }

    private static Setting<Path> addFile(String name, String help) {
        return addWithout(name, ValueKind.file("PEM"), null, help);
    }

    private static Setting<List<String>> addList(String name, String label, String help) {
        return addWithout(name, ValueKind.list(label), null, help);
    }

    private static <T> Setting<T> add(Setting<T> setting, EtcdValueQuirk... quirks) {
        TABLE.add(setting);
        QUIRKS.put(setting.name(), Set.of(quirks));
        return setting;
    }

    static boolean has(String name, EtcdValueQuirk quirk) {
        return QUIRKS.getOrDefault(name, Set.of()).contains(quirk);
    }

    /**
     * Parses the quota as etcd does: 0 is the default of 8 GiB, and a negative number is unlimited. In the result, as
     * in {@link Upkeep}, 0 is unlimited.
     */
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

    /** Returns the names of all settings, without the leading dashes. */
    public static Set<String> names() {
        return TABLE.stream().map(Setting::name).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the default data directory of the member with this name. */
    public static Path standardDataDirectory(String member) {
        return Path.of(member + ".lockstep");
    }
}
