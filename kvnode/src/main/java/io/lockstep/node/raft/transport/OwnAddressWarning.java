package io.lockstep.node.raft.transport;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.tls.MemberTls;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.transport.PeerAddressCheck.Refusal;
import io.lockstep.proto.pem.Certificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns at the start if this member would fail the others' {@link PeerAddressCheck}. It only warns, because the
 * others may see another address, or get other responses from DNS.
 */
record OwnAddressWarning(RaftConfig config, PeerAddressCheck check, PeerAddressCheck.Dns dns) {
    private static final Logger LOG = LoggerFactory.getLogger(OwnAddressWarning.class);

    /** Returns the thread that asks DNS and logs the warning. It ends soon, or when it is interrupted. */
    Thread start(MemberTls tls) {
        Thread thread = DaemonThreads.newThread(() -> run(tls), "peer-own-address");
        thread.start();
        return thread;
    }

    private void run(MemberTls tls) {
        try {
            X509Certificate own = Certificates.read(
                            tls.outgoing().orElse(tls.files()).certificate())
                    .get(0);
            find(own, PeerAddressCheck.DNS_DELAY)
                    .ifPresent(refusal -> LOG.warn("the other members will refuse this member: {}", refusal));
        } catch (IOException | ExecutionException | CancellationException | InterruptedException e) {
            LOG.debug("this member's address was not compared with its certificate", e);
        }
    }

    /** @param dnsDelay how long to wait, if DNS may merely be late */
    Optional<String> find(X509Certificate own, Duration dnsDelay) throws ExecutionException, InterruptedException {
        Optional<Refusal> refusal = refusal(own);
        if (refusal.filter(Refusal::mayBeLateDns).isEmpty()) {
            return refusal.map(Refusal::reason);
        }
        // Debian's hosts file maps the machine's own name to 127.0.1.1, which hides what DNS tells the others.
        if (ownHosts().stream()
                .flatMap(host -> dns.addressesOf(host).stream())
                .anyMatch(InetAddress::isLoopbackAddress)) {
            return Optional.empty();
        }
        Thread.sleep(dnsDelay.toMillis());
        return refusal(own).map(Refusal::reason);
    }

    private Optional<Refusal> refusal(X509Certificate own) throws ExecutionException, InterruptedException {
        for (InetAddress source : sourceAddresses()) {
            Optional<Refusal> refusal = check.refusal(own, source, ownHosts()).get();
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    private List<String> ownHosts() {
        return Stream.concat(Stream.of(config.me().address()), config.port().advertised().stream())
                .map(PeerAddress::host)
                .toList();
    }

    private List<InetAddress> sourceAddresses() {
        GroupMembers members = config.cluster().members();
        return members.members().stream()
                .filter(member -> member.memberId() != config.me().memberId())
                .map(member -> members.routeTo(member).addresses().get(0))
                .flatMap(peer ->
                        dns.addressesOf(peer.host()).stream().limit(1).flatMap(host -> sourceFor(host, peer.port())))
                .distinct()
                .toList();
    }

    /** Connecting a datagram socket sends nothing, but makes the kernel choose a route and its source address. */
    private static Stream<InetAddress> sourceFor(InetAddress host, int port) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(host, port);
            return Stream.of(socket.getLocalAddress()).filter(source -> !source.isAnyLocalAddress());
        } catch (IOException | UncheckedIOException noRoute) {
            return Stream.empty();
        }
    }
}
