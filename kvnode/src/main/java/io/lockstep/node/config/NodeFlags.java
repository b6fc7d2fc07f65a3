package io.lockstep.node.config;

import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.proto.text.ShellQuoting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Builds the configuration of {@code kv node} from its flags, and from the values that {@link SettingSources} finds in
 * the environment and the settings file.
 *
 * <p>Don't use this class in new programs. It is public only for compatibility.
 */
@Command
public final class NodeFlags {
    @Mixin
    private final SettingFlags flags = new SettingFlags(Settings.all());

    private final boolean inPlaceOfEtcd;
    private final SrvDiscovery.Records dns;

    public NodeFlags() {
        this(false);
    }

    /** @param inPlaceOfEtcd whether the program was started as {@code etcd}, and so has etcd's defaults */
    public NodeFlags(boolean inPlaceOfEtcd) {
        this(inPlaceOfEtcd, DnsSrvResolver.SYSTEM);
    }

    NodeFlags(boolean inPlaceOfEtcd, SrvDiscovery.Records dns) {
        this.inPlaceOfEtcd = inPlaceOfEtcd;
        this.dns = dns;
    }

    /** @throws ConfigException naming the first setting that is wrong */
    public NodeConfig toConfig() {
        if (flags.value(Settings.PEER_CLIENT_CERT_AUTH)
                && flags.given(Settings.PEER_TRUSTED_CA_FILE).isEmpty()) {
            throw new ConfigException("--peer-client-cert-auth needs --peer-cert-file, --peer-key-file and"
                    + " --peer-trusted-ca-file, the CAs that signed the members' certificates");
        }
        String name = flags.value(Settings.NAME);
        PortFlags ports = new PortFlags(flags);
        HostPort listenPeer = ports.peerUrl();
        Path directory = flags.given(Settings.DATA_DIR)
                .orElseGet(() -> inPlaceOfEtcd ? directoryOfEtcd(name) : Settings.standardDataDirectory(name));
        if (!new DataDirState(directory).hasState()) {
            PeerUrls.checkOwn(flags);
        }
        InitialMembers initial = firstMembers(name, directory, advertisePeer(name, listenPeer));
        List<HostPort> listenClients = flags.value(Settings.LISTEN_CLIENT_URLS);
        return new NodeConfig(
                name,
                directory,
                listenClients,
                flags.given(Settings.ADVERTISE_CLIENT_URLS).orElse(listenClients),
                listenPeer,
                initial.own(),
                initial.members(),
                flags.value(Settings.INITIAL_CLUSTER_STATE).equals("new"),
                flags.value(Settings.INITIAL_CLUSTER_TOKEN),
                Duration.ofMillis(flags.value(Settings.HEARTBEAT_INTERVAL)),
                Duration.ofMillis(flags.value(Settings.ELECTION_TIMEOUT)),
                flags.value(Settings.MAX_CLOCK_DRIFT) / 100,
                limits(),
                upkeep(),
                new AuthSettings(
                        flags.value(Settings.AUTH_TOKEN),
                        Duration.ofSeconds(flags.value(Settings.AUTH_TOKEN_TTL)),
                        number(Settings.BCRYPT_COST),
                        flags.value(Settings.CLIENT_CERT_AUTH)),
                tls("", Settings.CERT_FILE, Settings.KEY_FILE, Settings.TRUSTED_CA_FILE, false),
                tls("peer-", Settings.PEER_CERT_FILE, Settings.PEER_KEY_FILE, Settings.PEER_TRUSTED_CA_FILE, true),
                new SiteAccess(
                        flags.given(Settings.SITE_CACERT),
                        flags.given(Settings.SITE_CERT),
                        flags.given(Settings.SITE_KEY),
                        flags.given(Settings.SITE_USER),
                        flags.given(Settings.SITE_PASSWORD_FILE),
                        flags.given(Settings.SITE_LEASE).orElse(Duration.ZERO),
                        flags.value(Settings.SITE_ALLOW_OPEN)),
                new Recovery(flags.value(Settings.FORCE_NEW_CLUSTER), flags.value(Settings.REPLACE_LOST_MEMBERS)),
                ports.ports(inPlaceOfEtcd));
    }

    private HostPort advertisePeer(String name, HostPort listenPeer) {
        Optional<HostPort> given = flags.given(Settings.INITIAL_ADVERTISE_PEER_URLS);
        if (given.isPresent() || !inPlaceOfEtcd) {
            return given.orElse(listenPeer);
        }
        return flags.given(Settings.INITIAL_CLUSTER)
                .map(members -> members.get(name))
                .orElse(
                        listenPeer.isAnyAddress()
                                ? new HostPort("localhost", listenPeer.port(), listenPeer.tls())
                                : listenPeer);
    }

    private InitialMembers firstMembers(String name, Path directory, HostPort advertised) {
        Optional<Map<String, HostPort>> listed = flags.given(Settings.INITIAL_CLUSTER);
        Optional<String> domain = flags.given(Settings.DISCOVERY_SRV);
        if (domain.isEmpty()) {
            return new InitialMembers(listed.orElseGet(() -> Map.of(name, advertised)), advertised);
        }
        if (listed.isPresent()) {
            throw new ConfigException("--initial-cluster and --discovery-srv both name the members: remove one");
        }
        try {
            return SrvDiscovery.find(
                    domain.get(), flags.given(Settings.DISCOVERY_SRV_NAME).orElse(""), advertised, dns);
        } catch (ConfigException e) {
            if (!new DataDirState(directory).hasState()) {
                throw e;
            }
            // A member that has data does not need DNS. With an empty member list, it also can't bootstrap a cluster by
            // mistake.
            return new InitialMembers(Map.of(), advertised);
        }
    }

    private NodeLimits limits() {
        return new NodeLimits(
                number(Settings.MAX_REQUEST_BYTES),
                number(Settings.MAX_TXN_OPS),
                number(Settings.MAX_CONCURRENT_STREAMS),
                number(Settings.SNAPSHOT_COUNT),
                flags.value(Settings.SNAPSHOT_LOG_BYTES),
                number(Settings.LOG_MARGIN),
                flags.value(Settings.WATCH_PROGRESS_INTERVAL),
                number(Settings.MAX_LEARNERS),
                orStandard(Settings.WARNING_APPLY_DURATION),
                orStandard(Settings.WARNING_UNARY_REQUEST_DURATION));
    }

    private Duration orStandard(Setting<Duration> setting) {
        return flags.given(setting).filter(time -> !time.isZero()).orElseGet(setting::standard);
    }

    private int number(Setting<Long> setting) {
        return (int) Math.min(Integer.MAX_VALUE, flags.value(setting));
    }

    private Upkeep upkeep() {
        return new Upkeep(
                flags.value(Settings.QUOTA_BACKEND_BYTES),
                flags.given(Settings.MIN_FREE_BYTES).map(OptionalLong::of).orElse(OptionalLong.empty()),
                CompactionRule.of(
                        flags.value(Settings.AUTO_COMPACTION_MODE), flags.value(Settings.AUTO_COMPACTION_RETENTION)),
                corruptCheckInterval(),
                archive(),
                flags.value(Settings.SLOW_LEADER_HANDOVER));
    }

    private Optional<ArchiveSettings> archive() {
        return flags.given(Settings.ARCHIVE)
                .filter(url -> !url.isBlank())
                .map(url -> new ArchiveSettings(
                        url,
                        flags.value(Settings.ARCHIVE_RETENTION),
                        flags.given(Settings.ARCHIVE_KEY_FILE),
                        flags.value(Settings.ARCHIVE_INTERVAL)));
    }

    private Duration corruptCheckInterval() {
        Duration given = flags.value(Settings.CORRUPT_CHECK_TIME);
        boolean needed = flags.given(Settings.FEATURE_GATES)
                .filter(FeatureGates::asksForComparisons)
                .isPresent();
        return given.isZero() && needed ? Settings.CORRUPT_CHECK_TIME.standard() : given;
    }

    private Optional<TlsFiles> tls(
            String prefix, Setting<Path> certificate, Setting<Path> key, Setting<Path> authority, boolean caNeeded) {
        Optional<Path> cert = flags.given(certificate);
        Optional<Path> secret = flags.given(key);
        Optional<Path> ca = flags.given(authority);
        if (cert.isEmpty() && secret.isEmpty() && ca.isEmpty()) {
            return Optional.empty();
        }
        if (cert.isEmpty() && secret.isEmpty() && flags.value(caNeeded ? Settings.PEER_AUTO_TLS : Settings.AUTO_TLS)) {
            throw new ConfigException("--" + prefix + "auto-tls checks no certificates, so --" + authority.name()
                    + " would have no effect: remove it, or give --" + certificate.name() + " and --" + key.name());
        }
        if (cert.isEmpty() || secret.isEmpty() || (caNeeded && ca.isEmpty())) {
            throw new ConfigException("--" + prefix + "cert-file, --" + prefix + "key-file"
                    + (caNeeded ? " and --" + prefix + "trusted-ca-file" : "") + " belong together; one is missing");
        }
        return Optional.of(new TlsFiles(cert.get(), secret.get(), ca));
    }

    /** Returns the log level, or empty if it was not given. The JVM's properties may then override the default. */
    public Optional<String> logLevel() {
        return flags.given(Settings.LOG_LEVEL);
    }

    /** Returns the log format, or empty if it was not given. */
    public Optional<String> logFormat() {
        return flags.given(Settings.LOG_FORMAT);
    }

    /**
     * Returns etcd's default data directory. Fails if that directory is missing while the default directory of
     * {@code kv node} holds data, as after a restore. Otherwise an empty member would start next to the restored data.
     */
    private static Path directoryOfEtcd(String name) {
        Path directory = Path.of(name + ".etcd");
        Path own = Settings.standardDataDirectory(name);
        if (!Files.exists(directory) && new DataDirState(own).hasState()) {
            throw new ConfigException("--data-dir: the default, \"" + directory + "\", does not exist, but \"" + own
                    + "\" holds data: give --data-dir " + ShellQuoting.of(own) + ", or for an empty member --data-dir "
                    + ShellQuoting.of(directory));
        }
        return directory;
    }
}
