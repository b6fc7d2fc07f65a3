package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.boot.ports.ListenAddresses;
import io.lockstep.node.boot.ports.NodeTls;
import io.lockstep.node.boot.ports.PeerTlsMigrationCheck;
import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.config.Ports;
import io.lockstep.node.config.TokenSettings;
import io.lockstep.node.datadir.identity.NodeIdentity;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.LinkFaultInjector;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.auth.AuthTokenProvider;
import io.lockstep.node.rpc.auth.AuthenticationMethods;
import io.lockstep.node.rpc.auth.JwtKeys;
import io.lockstep.node.rpc.auth.JwtTokens;
import io.lockstep.node.rpc.auth.NoTokens;
import io.lockstep.node.rpc.auth.PasswordHasher;
import io.lockstep.node.rpc.auth.SimpleTokens;
import io.lockstep.node.rpc.http.HttpAccessConfig;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.rpc.port.ClientPortConfig;
import io.lockstep.node.serve.watch.WatchLimits;
import io.lockstep.node.state.apply.StateConfig;
import io.lockstep.node.state.apply.StateLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Translates the settings of the node into the configuration of each part. */
final class ComponentConfigs {
    /** A log entry may exceed the largest allowed request by this many bytes. */
    private static final int ENTRY_OVERHEAD_BYTES = 1 << 20;

    private static final long SHORT_LOG_MARGIN_BYTES = 4 << 20;

    private ComponentConfigs() {}

    static StateConfig state(NodeIdentity identity, long bootId, Path directory) {
        return new StateConfig(
                DataDirEntry.STATE.in(directory),
                identity.clusterId(),
                identity.memberId(),
                bootId,
                identity.firstMembers(),
                StateLimits.defaults());
    }

    /** @param members the member list from the state on disk */
    static RaftConfig raft(
            NodeConfig config,
            NodeIdentity identity,
            GroupMembers members,
            Path directory,
            LinkFaultInjector linkFaults) {
        PeerMember self = new PeerMember(identity.memberId(), identity.address());
        // A member that has just joined may not be in its own state's member list yet.
        List<PeerMember> known = members.find(self.memberId()).isPresent()
                ? members.members()
                : Stream.concat(members.members().stream(), Stream.of(self)).toList();
        return new RaftConfig(
                self,
                config.name(),
                Version.TEXT,
                new RaftConfig.Cluster(
                        identity.clusterId(),
                        known,
                        config.recovery().replaceLostMembers(),
                        new GroupMembers(known, members.removed(), members.routes())),
                directory,
                new RaftConfig.Port(
                        new ListenAddresses(config).peerPort(),
                        new NodeTls(config)
                                .peer()
                                .map(tls -> tls.withOptional(PeerTlsMigrationCheck.isUnderWay(config))
                                        .withAddressCheck(config.ports().tls().checksPeerAddresses())),
                        linkFaults,
                        identity.advertised(config),
                        alternatives(config)),
                new RaftConfig.Timing(
                        config.heartbeatInterval(),
                        config.electionTimeout(),
                        config.upkeep().slowLeaderHandover()),
                raftLimits(config));
    }

    private static Map<String, List<PeerAddress>> alternatives(NodeConfig config) {
        Map<String, List<PeerAddress>> alternatives = new HashMap<>();
        config.ports()
                .furtherAdvertisedPeerUrls()
                .forEach((main, further) -> alternatives.put(
                        main.authority(),
                        further.stream()
                                .map(url -> NodeIdentity.address(url, 0))
                                .toList()));
        return alternatives;
    }

    /**
     * Whether the log may be truncated before it reaches its limits. It may not if an archive needs it as a buffer, or
     * if the operator has raised those limits.
     */
    static boolean keepsLogShort(NodeConfig config) {
        NodeLimits given = config.limits();
        return config.upkeep().archive().isEmpty()
                && given.snapshotBytes() <= NodeLimits.DEFAULT.snapshotBytes()
                && given.snapshotEntries() <= NodeLimits.DEFAULT.snapshotEntries()
                && given.logMarginEntries() <= NodeLimits.DEFAULT.logMarginEntries();
    }

    private static RaftLimits raftLimits(NodeConfig config) {
        NodeLimits given = config.limits();
        RaftLimits defaults = RaftLimits.DEFAULTS;
        return defaults.withMaxEntryBytes(
                        Math.max(defaults.maxEntryBytes(), given.maxRequestBytes() + ENTRY_OVERHEAD_BYTES))
                .withSnapshotsEvery(given.snapshotBytes(), given.snapshotEntries())
                .withTruncationLag(given.logMarginEntries())
                .withTruncationLagBytes(keepsLogShort(config) ? SHORT_LOG_MARGIN_BYTES : defaults.truncationLagBytes());
    }

    static AuthenticationMethods authentication(StartupContext context, long clusterId, Supplier<MemberHeaps> heaps) {
        AuthSettings auth = context.config().auth();
        return new AuthenticationMethods(
                tokens(auth, clusterId, context.clock(), heaps),
                new PasswordHasher(auth.bcryptCost(), context.admission()),
                auth.clientCertAuth());
    }

    private static AuthTokenProvider tokens(
            AuthSettings auth, long clusterId, MaintenanceClock clock, Supplier<MemberHeaps> heaps) {
        TokenSettings tokens = auth.tokens();
        if (!tokens.enabled()) {
            return new NoTokens();
        }
        if (tokens.signMethod().isEmpty()) {
            return new SimpleTokens(auth.tokenIdle(), clock::nanoTime, heaps);
        }
        try {
            JwtKeys keys = JwtKeys.load(
                    tokens.signMethod().get(),
                    tokens.publicKey().orElse(null),
                    tokens.privateKey().orElse(null));
            return new JwtTokens(keys, tokens.ttl(), clock::wallMillis, clusterId);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("--auth-token: " + e.getMessage());
        }
    }

    static EtcdApiVersion etcdVersion(NodeConfig config) {
        return EtcdApiVersion.parse(config.ports().reportedEtcdVersion()).orElseThrow();
    }

    static WatchLimits watches(NodeConfig config) {
        return WatchLimits.of(
                clientLimits(config).maxMessageBytes(), config.limits().watchProgressInterval());
    }

    private static RpcLimits clientLimits(NodeConfig config) {
        NodeLimits given = config.limits();
        return RpcLimits.of(given.maxRequestBytes(), given.maxTxnOps(), given.maxConcurrentStreams())
                .with(new RpcLimits.Slow(given.slowWork(), given.slowCall()))
                .withElectionTimeout(config.electionTimeout());
    }

    static ClientPortConfig clientPort(NodeConfig config) {
        RpcLimits limits = clientLimits(config);
        Ports.Http http = config.ports().http();
        Ports.Pings pings = config.ports().pings();
        return new ClientPortConfig(
                new ListenAddresses(config).clientPort(),
                new NodeTls(config).client(),
                limits,
                HttpLimits.of(limits),
                new HttpAccessConfig(http.origins(), http.hosts(), http.gateway(), http.strictJson()),
                new ClientPortConfig.Pings(pings.interval(), pings.timeout()));
    }

    /** The minimum TTL, as in etcd: one and a half election timeouts, rounded up to whole seconds. */
    static long minLeaseTtlSeconds(Duration electionTimeout) {
        return (electionTimeout.multipliedBy(3).dividedBy(2).toMillis() + 999) / 1000;
    }
}
