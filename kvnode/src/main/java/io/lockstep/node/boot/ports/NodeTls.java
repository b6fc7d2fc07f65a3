package io.lockstep.node.boot.ports;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.tls.AutoCertificate;
import io.lockstep.node.base.tls.MemberTls;
import io.lockstep.node.base.tls.OwnCertificateCheck;
import io.lockstep.node.base.tls.OwnCertificateCheck.Problem;
import io.lockstep.node.base.tls.PemFiles;
import io.lockstep.node.base.tls.TlsProtocols;
import io.lockstep.node.base.tls.TlsRules;
import io.lockstep.node.boot.ports.ListenAddresses.Listener;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.node.config.TlsOptions;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.rpc.port.ClientTls;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS of both ports, with the certificates that were given or those that the node generates. */
public record NodeTls(NodeConfig config) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    /**
     * Reads the given certificates, and logs which of them will be refused. It does not touch the data directory.
     *
     * <p>A member that all others would refuse does not start. Members of an older release may still accept it, so a rolling
     * upgrade would otherwise look healthy until its last step. Dates never stop the start: the clock may be wrong, and a
     * running node reads renewed files.
     *
     * @throws IOException with a one-line message that says what is wrong with the files
     */
    public void checkCertificates() throws IOException {
        List<Problem> problems = new ArrayList<>(problemsOfClientPort());
        problems.addAll(problemsOfPeerPort());
        boolean needsPeerTls = (config.initialCluster().size() > 1 || !config.newCluster())
                && !PeerTlsMigrationCheck.isUnderWay(config);
        Optional<Problem> fatal = problems.stream().filter(Problem::locksOut).findFirst();
        if (needsPeerTls && fatal.isPresent()) {
            throw new IOException(fatal.get().text());
        }
        problems.stream().map(Problem::text).distinct().forEach(LOG::warn);
    }

    private List<Problem> problemsOfClientPort() throws IOException {
        try {
            return config.clientTls().isEmpty()
                    ? List.of()
                    : checkFor(config.advertiseClientUrls())
                            .ofClientPort(pem(config.clientTls().get()));
        } catch (IOException e) {
            throw new IOException("the certificates of the client port can't be used: " + e.getMessage(), e);
        }
    }

    private List<Problem> problemsOfPeerPort() throws IOException {
        try {
            return config.peerTls().isEmpty()
                    ? List.of()
                    : checkFor(config.ports().peerUrlsOf(config.advertisePeerUrl()))
                            .ofPeerPort(peer().orElseThrow().member());
        } catch (IOException e) {
            throw new IOException("the certificates of the peer port can't be used: " + e.getMessage(), e);
        }
    }

    private static OwnCertificateCheck checkFor(List<HostPort> advertised) {
        return new OwnCertificateCheck(advertised.stream().map(HostPort::host).toList(), Instant.now());
    }

    /**
     * Validates the TLS settings, and generates certificates that are missing or expiring. The caller has locked the
     * data directory.
     */
    public void prepare() throws IOException {
        protocols();
        Optional<AutoCertificate> client = clientAuto();
        if (client.isPresent()) {
            generate(client.get(), listenAddresses().ofClientPort(), config.advertiseClientUrls());
        }
        Optional<AutoCertificate> peer = peerAuto();
        if (peer.isPresent()) {
            generate(peer.get(), listenAddresses().peers(), config.ports().peerUrlsOf(config.advertisePeerUrl()));
        }
    }

    private void generate(AutoCertificate auto, List<Listener> listeners, List<HostPort> advertised)
            throws IOException {
        Stream<String> named = Stream.concat(listeners.stream().map(Listener::url), advertised.stream())
                .filter(url -> !url.isAnyAddress())
                // For a Unix socket, clients verify the socket's file name, without any ":port" at its end.
                .map(url -> url.isUnixSocket() ? url.host().replaceAll(".*/|:\\d+$", "") : url.host());
        List<String> hosts = Stream.concat(named, LOOPBACK.stream())
                .filter(host -> host.matches("[\\w.:%-]+"))
                .distinct()
                .toList();
        auto.ensure(hosts, options().selfSignedValidity(), Instant.now());
    }

    public Optional<ClientTls> client() {
        return config.clientTls()
                .map(NodeTls::pem)
                .or(() -> clientAuto().map(NodeTls::pem))
                .map(files -> new ClientTls(
                        files.certificate(),
                        files.key(),
                        files.authorities(),
                        rules(options().client())));
    }

    public Optional<PeerTls> peer() {
        // A CA is required here: without one no peer is verified, and only --peer-auto-tls allows that.
        Optional<PemFiles> given = config.peerTls()
                .map(files -> new PemFiles(
                        files.certificate(),
                        files.key(),
                        Optional.of(files.trustedCa().orElseThrow())));
        return given.or(() -> peerAuto().map(NodeTls::pem))
                .map(files -> new MemberTls(
                        files,
                        options().peerOutgoing().map(NodeTls::pem),
                        rules(options().peer())))
                .map(member -> new PeerTls(member, false));
    }

    Optional<AutoCertificate> clientAuto() {
        return auto(
                "client",
                options().client().auto() && config.clientTls().isEmpty(),
                listenAddresses().ofClientPort());
    }

    Optional<AutoCertificate> peerAuto() {
        return auto(
                "peer",
                options().peer().auto() && config.peerTls().isEmpty(),
                listenAddresses().peers());
    }

    private Optional<AutoCertificate> auto(String port, boolean asked, List<Listener> listeners) {
        return asked && listeners.stream().anyMatch(listener -> listener.url().tls())
                ? Optional.of(new AutoCertificate(
                        DataDirEntry.FIXTURES.in(config.dataDirectory()).resolve(port)))
                : Optional.empty();
    }

    private static PemFiles pem(TlsFiles files) {
        return new PemFiles(files.certificate(), files.key(), files.trustedCa());
    }

    private static PemFiles pem(AutoCertificate auto) {
        return new PemFiles(auto.certificate(), auto.key(), Optional.empty());
    }

    private TlsRules rules(TlsOptions.OfPort port) {
        return new TlsRules(protocols(), port.revocations(), port.commonNames(), port.hostNames());
    }

    private TlsProtocols protocols() {
        try {
            return TlsProtocols.of(
                    options().tls12(), options().tls13(), options().cipherSuites());
        } catch (IllegalArgumentException e) {
            throw new ConfigException("--cipher-suites: " + e.getMessage());
        }
    }

    private TlsOptions options() {
        return config.ports().tls();
    }

    private ListenAddresses listenAddresses() {
        return new ListenAddresses(config);
    }
}
