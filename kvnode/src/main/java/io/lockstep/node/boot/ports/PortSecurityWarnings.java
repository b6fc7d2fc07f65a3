package io.lockstep.node.boot.ports;

import io.lockstep.node.base.tls.CommonCaFinder;
import io.lockstep.node.boot.ports.ListenAddresses.Listener;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.node.config.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The warnings that a node logs at each start if a port is less protected than its settings suggest. */
public final class PortSecurityWarnings {
    private PortSecurityWarnings() {}

    public static List<String> of(NodeConfig config) throws IOException {
        return Stream.of(
                        openPeerPort(config),
                        sharedAuthority(config),
                        openClientPort(config),
                        unusedAutoTls(config),
                        noWayToLogIn(config))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> openClientPort(NodeConfig config) {
        ListenAddresses listenAddresses = new ListenAddresses(config);
        return Stream.concat(listenAddresses.clients().stream(), listenAddresses.http().stream())
                .filter(listener ->
                        config.clientTls().isPresent() && !listener.url().tls() && listener.isRemote())
                .findFirst()
                .map(open -> "clients at " + open.url() + " need neither TLS nor a certificate, and other machines can"
                        + " reach it; make it https:// or 127.0.0.1 in --" + open.setting());
    }

    private static Optional<String> noWayToLogIn(NodeConfig config) {
        return config.auth().tokens().enabled() || config.auth().clientCertAuth()
                ? Optional.empty()
                : Optional.of("once auth is enabled, nobody can log in at this member, because --auth-token turns"
                        + " passwords off and --client-cert-auth is not set; set it, or use --auth-token simple");
    }

    private static Optional<String> unusedAutoTls(NodeConfig config) {
        NodeTls tls = new NodeTls(config);
        TlsOptions options = config.ports().tls();
        if (options.client().auto() && tls.client().isEmpty()) {
            return Optional.of("--auto-tls has no effect, since no URL in --listen-client-urls is https://");
        }
        return options.peer().auto() && tls.peer().isEmpty()
                ? Optional.of("--peer-auto-tls has no effect, since no URL in --listen-peer-urls is https://")
                : Optional.empty();
    }

    /** Returns a warning if the peer port is reachable from other machines and requires no certificate. */
    static Optional<String> openPeerPort(NodeConfig config) {
        boolean selfSigned = new NodeTls(config).peerAuto().isPresent();
        Optional<HostPort> open = new ListenAddresses(config)
                .peers().stream()
                        .filter(listener -> listener.isRemote()
                                && (selfSigned || !listener.url().tls()))
                        .map(Listener::url)
                        .findFirst();
        if (open.isEmpty()) {
            return Optional.empty();
        }
        HostPort listen = open.get();
        if (selfSigned) {
            return Optional.of("THE PEER PORT " + listen + " IS OPEN: --peer-auto-tls encrypts, but anyone who reaches"
                    + " the port is treated as a member; give --peer-cert-file, --peer-key-file and"
                    + " --peer-trusted-ca-file, or let nobody else reach it");
        }
        if (config.listenPeerUrl().tls()) {
            return Optional.of(
                    "THE PEER PORT " + listen
                            + " IS OPEN: without TLS, anyone who reaches it is treated as a member; remove it from --listen-peer-urls, or make it https://");
        }
        if (PeerTlsMigrationCheck.isUnderWay(config)) {
            return Optional.of("THE PEER PORT " + listen + " IS OPEN: it still accepts peers without TLS; once all"
                    + " members have certificates, change --listen-peer-urls to https://");
        }
        return Optional.of("THE PEER PORT " + listen
                + " IS OPEN: without TLS, anyone who reaches it is treated as a member, and may"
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
        TlsOptions.OfPort peers = config.ports().tls().peer();
        boolean byName = !peers.commonNames().isEmpty() || !peers.hostNames().isEmpty();
        if (ofClients.isEmpty() || ofPeers.isEmpty() || byName) {
            return Optional.empty();
        }
        // If members connect with a separate client certificate, key usage no longer distinguishes them from clients.
        String who = config.ports().tls().peerOutgoing().isPresent()
                ? "every client"
                : "a client whose certificate is not limited to clients (extended key usage)";
        return CommonCaFinder.common(ofClients.get(), ofPeers.get())
                .map(authority -> "both ports trust the same CA, \"" + authority + "\": " + who
                        + " is treated as a member, and may read and change everything; give --peer-trusted-ca-file a CA"
                        + " of its own");
    }
}
