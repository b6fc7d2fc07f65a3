package io.lockstep.node;

import io.lockstep.node.apply.StateConfig;
import io.lockstep.node.apply.StateLimits;
import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.Founding;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.node.config.TokenSettings;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerLinkGate;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.auth.JwtKeys;
import io.lockstep.node.rpc.auth.JwtTokens;
import io.lockstep.node.rpc.auth.LogIns;
import io.lockstep.node.rpc.auth.Passwords;
import io.lockstep.node.rpc.auth.SimpleTokens;
import io.lockstep.node.rpc.auth.Tokens;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.rpc.port.ClientPortConfig;
import io.lockstep.node.rpc.port.ClientTls;
import io.lockstep.node.tls.Authorities;
import io.lockstep.node.watch.WatchLimits;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates the settings of the node into the configuration of each part. */
final class Wiring {
    /** By how much a log entry may be larger than the largest request in it. */
    private static final int ENTRY_OVERHEAD_BYTES = 1 << 20;

    private Wiring() {}

    static StateConfig state(NodeIdentity identity, long bootId, Path directory) {
        return new StateConfig(
                directory.resolve(DataDirectory.STATE),
                identity.clusterId(),
                identity.memberId(),
                bootId,
                identity.firstMembers(),
                StateLimits.defaults());
    }

    static List<MemberRecord> recordsOf(Founding founders) {
        return founders.members().stream()
                .map(founder -> MemberRecord.newBuilder()
                        .setMemberId(founder.memberId())
                        .addPeerUrls(founder.peerUrl().url())
                        .build())
                .toList();
    }

    /** @param members the member list from the state on disk */
    static RaftConfig raft(
            NodeConfig config, NodeIdentity identity, GroupMembers members, Path directory, PeerLinkGate gate) {
        PeerMember self = new PeerMember(identity.memberId(), identity.address());
        // A member that has just joined may not be in its own state's member list yet.
        List<PeerMember> known = members.find(self.memberId()).isPresent()
                ? members.members()
                : Stream.concat(members.members().stream(), Stream.of(self)).toList();
        return new RaftConfig(
                self,
                config.name(),
                ProductVersion.TEXT,
                new RaftConfig.Cluster(
                        identity.clusterId(),
                        known,
                        config.recovery().replaceLostMembers(),
                        new GroupMembers(known, members.gone())),
                directory,
                new RaftConfig.Port(
                        resolved("listen-peer-urls", config.listenPeerUrl()),
                        config.peerTls().map(files -> peerTls(files).withOptional(PeerTlsChange.isUnderWay(config))),
                        gate),
                new RaftConfig.Timing(config.heartbeatInterval(), config.electionTimeout()),
                raftLimits(config.limits()));
    }

    static PeerTls peerTls(TlsFiles files) {
        return new PeerTls(files.certificate(), files.key(), files.trustedCa().orElseThrow());
    }

    private static RaftLimits raftLimits(NodeLimits given) {
        RaftLimits defaults = RaftLimits.DEFAULTS;
        return defaults.withMaxEntryBytes(
                        Math.max(defaults.maxEntryBytes(), given.maxRequestBytes() + ENTRY_OVERHEAD_BYTES))
                .withSnapshotsEvery(given.snapshotBytes(), given.snapshotEntries())
                .withTruncationLag(given.logMarginEntries());
    }

    static InetSocketAddress resolved(String setting, HostPort url) {
        InetSocketAddress address = new InetSocketAddress(url.host(), url.port());
        if (address.isUnresolved()) {
            throw new ConfigException("--" + setting + ": \"" + url + "\" has a host that is not known here");
        }
        return address;
    }

    /** Returns a warning if the peer port is reachable from other machines and requires no certificate. */
    static Optional<String> openPeerPort(NodeConfig config) {
        HostPort listen = config.listenPeerUrl();
        if (listen.tls() || resolved("listen-peer-urls", listen).getAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        if (PeerTlsChange.isUnderWay(config)) {
            return Optional.of("THE PEER PORT " + listen + " IS OPEN: it still accepts peers without TLS; once all"
                    + " members have certificates, change --listen-peer-urls to https://");
        }
        return Optional.of("THE PEER PORT " + listen
                + " IS OPEN: without TLS, anyone who reaches it is taken for a member, and may"
                + " read and change everything; give --peer-cert-file, --peer-key-file and"
                + " --peer-trusted-ca-file (\"kv certs\" makes some), or let nobody else"
                + " reach it");
    }

    /**
     * Returns a warning if both ports trust the same CA. The peer port refuses certificates that are restricted to
     * client use, but this node can't know whether every client certificate has that restriction.
     */
    static Optional<String> sharedAuthority(NodeConfig config) throws IOException {
        Optional<Path> ofClients = config.clientTls().flatMap(TlsFiles::trustedCa);
        Optional<Path> ofPeers = config.peerTls().flatMap(TlsFiles::trustedCa);
        if (ofClients.isEmpty() || ofPeers.isEmpty()) {
            return Optional.empty();
        }
        return Authorities.common(ofClients.get(), ofPeers.get())
                .map(authority ->
                        "both ports trust the same CA, \"" + authority + "\": a client whose certificate is not"
                                + " limited to clients (extended key usage) is"
                                + " taken for a member, and may read and change"
                                + " everything; give --peer-trusted-ca-file a"
                                + " CA of its own");
    }

    /** The advertised client URLs, with port 0 replaced by the port that was actually bound. */
    static List<String> clientUrls(NodeConfig config, List<InetSocketAddress> found) {
        List<HostPort> urls = new ArrayList<>();
        for (int i = 0; i < config.advertiseClientUrls().size(); i++) {
            HostPort url = config.advertiseClientUrls().get(i);
            int port = url.port() == 0 && i < found.size() ? found.get(i).getPort() : url.port();
            urls.add(new HostPort(url.host(), port, url.tls()));
        }
        return urls.stream().map(HostPort::url).toList();
    }

    static LogIns logIns(NodeConfig config, JwtTokens.Issuers issuers) {
        AuthSettings auth = config.auth();
        return new LogIns(tokens(auth, issuers), new Passwords(auth.bcryptCost()), auth.clientCertAuth());
    }

    private static Tokens tokens(AuthSettings auth, JwtTokens.Issuers issuers) {
        TokenSettings tokens = auth.tokens();
        if (tokens.signMethod().isEmpty()) {
            return new SimpleTokens(auth.tokenIdle(), System::nanoTime);
        }
        try {
            JwtKeys keys = JwtKeys.load(
                    tokens.signMethod().get(),
                    tokens.publicKey().orElse(null),
                    tokens.privateKey().orElse(null));
            return new JwtTokens(keys, tokens.ttl(), System::currentTimeMillis, issuers);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("--auth-token: " + e.getMessage());
        }
    }

    static WatchLimits watches(NodeConfig config) {
        return WatchLimits.of(
                clientLimits(config).maxMessageBytes(), config.limits().watchProgressInterval());
    }

    private static RpcLimits clientLimits(NodeConfig config) {
        NodeLimits given = config.limits();
        return RpcLimits.defaults()
                .with(given.maxRequestBytes(), given.maxTxnOps(), given.maxConcurrentStreams())
                .withElectionTimeout(config.electionTimeout());
    }

    static ClientPortConfig clientPort(NodeConfig config) {
        List<ClientPortConfig.Address> listen = config.listenClientUrls().stream()
                .map(url -> new ClientPortConfig.Address(resolved("listen-client-urls", url), url.tls()))
                .toList();
        Optional<ClientTls> tls =
                config.clientTls().map(files -> new ClientTls(files.certificate(), files.key(), files.trustedCa()));
        RpcLimits limits = clientLimits(config);
        return new ClientPortConfig(listen, tls, limits, HttpLimits.of(limits));
    }
}
