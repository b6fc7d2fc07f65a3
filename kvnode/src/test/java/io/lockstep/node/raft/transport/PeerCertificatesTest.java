package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.fixtures.TestCa;
import io.lockstep.node.base.loops.TestLoops;
import io.lockstep.node.base.tls.LogLines;
import io.lockstep.node.base.tls.MemberTls;
import io.lockstep.node.base.tls.PemFiles;
import io.lockstep.node.base.tls.TlsProtocols;
import io.lockstep.node.base.tls.TlsRules;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.raft.LinkFaultInjector;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Two members with mutual TLS, of which the second has a certificate that is wrong, or becomes so. */
@Tag("full")
@Tag("tls")
class PeerCertificatesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String HERE = "127.0.0.1";
    private static final String ELSEWHERE = "127.0.0.9";

    private final List<PeerTransport> open = new ArrayList<>();
    private final LogLines log = new LogLines("io.lockstep.node.raft.transport");
    private final TestCa ca;
    private final PeerMember one;
    private PeerMember two;

    @TempDir
    Path directory;

    PeerCertificatesTest() throws Exception {
        ca = new TestCa("ca");
        one = new PeerMember(1, new PeerAddress(HERE, TestPortAllocator.take(), 0));
        two = new PeerMember(2, new PeerAddress(HERE, TestPortAllocator.take(), 0));
    }

    @AfterEach
    void close() {
        open.forEach(PeerTransport::close);
        log.close();
    }

    private PeerTls tls(String name, TestCa.Issued own) throws Exception {
        PemFiles files = new PemFiles(
                directory.resolve(name + ".crt"),
                directory.resolve(name + ".key"),
                Optional.of(ca.writeTo(directory.resolve(name + ".ca"))));
        own.writeTo(files.certificate(), files.key());
        Path list = Files.write(directory.resolve(name + ".crl"), ca.revoke());
        TlsRules rules = new TlsRules(TlsProtocols.ALL, Optional.of(list), List.of(), List.of());
        return new PeerTls(new MemberTls(files, Optional.empty(), rules), false);
    }

    private void revokeAt(String name, TestCa.Issued revoked) throws Exception {
        Path next = Files.write(directory.resolve("next"), ca.revoke(revoked.certificate()));
        Files.move(next, directory.resolve(name + ".crl"), StandardCopyOption.ATOMIC_MOVE);
    }

    private PeerTransport start(PeerMember self, PeerTls tls) throws Exception {
        RaftConfig config = new RaftConfig(
                self,
                "test",
                "test",
                RaftConfig.Cluster.of(7, List.of(one, two)),
                Path.of("unused"),
                new RaftConfig.Port(
                        self.address(),
                        new InetSocketAddress(
                                self.address().host(), self.address().port()),
                        Optional.of(tls),
                        LinkFaultInjector.OPEN),
                new RaftConfig.Timing(Duration.ofMillis(100), Duration.ofSeconds(30)),
                RaftLimits.DEFAULTS);
        PeerTransport transport = PeerTransport.start(config, guest -> true, TestLoops.CLIENTS);
        open.add(transport);
        return transport;
    }

    private void awaitWarning(String... parts) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(log.warnings())
                        .anySatisfy(line -> assertThat(line).contains(parts)));
    }

    @Test
    void revocation_closesTheConnectionsInBothDirections_andBothEndsSayWhy() throws Exception {
        TestCa.Issued revoked = ca.issue("two");
        PeerTransport here = start(one, tls("one", ca.issue("one")));
        PeerTransport there = start(two, tls("two", revoked));
        await().atMost(TIMEOUT).until(() -> here.isComplete(2) && there.isComplete(1));

        revokeAt("two", revoked);
        revokeAt("one", revoked);

        await().atMost(TIMEOUT).until(() -> !here.isUsable(2) && !there.isUsable(1));
        awaitWarning("to peer " + two.address().hostPort() + ": the certificate of CN=two is revoked");
        awaitWarning("from peer 127.0.0.1: the certificate of CN=two is revoked");
        awaitWarning("to peer " + one.address().hostPort() + ": it refuses this member's certificate");
        awaitWarning("from peer 127.0.0.1: it refuses this member's certificate");
        assertThat(log.warnings()).doesNotHaveDuplicates();
    }

    @Test
    void expiry_leavesTheConnectionsOpen() throws Exception {
        PeerTransport here = start(one, tls("one", ca.issue("one")));
        PeerTransport there = start(two, tls("two", ca.issue("two")));
        await().atMost(TIMEOUT).until(() -> here.isComplete(2) && there.isComplete(1));

        // An expired CA in place of the right one needs no race against the clock.
        new TestCa("ca", new TestCa.Validity(Duration.ofDays(2), Duration.ofDays(-1)))
                .writeTo(directory.resolve("one.ca"));

        await().atMost(TIMEOUT).during(Duration.ofSeconds(2)).until(() -> here.isComplete(2) && there.isComplete(1));
    }

    @Test
    void certificateForAnotherAddress_isRefusedInBothDirections_andAllSayWhy() throws Exception {
        PeerTransport here = start(one, tls("one", ca.issue("one")));
        await().atMost(TIMEOUT)
                .until(() -> PeerTransportTest.ask(
                        here.linkTo(two.address().hostPort()), LinkConnector::isKnownUnreachable));
        PeerTransport there = start(two, tls("two", ca.issue("two", ELSEWHERE)));

        String cause = "CN=two does not name 127.0.0.1";
        awaitWarning("refused a stream of member 2", cause);
        awaitWarning("refuses this member: ", cause);
        awaitWarning("no TLS connection to peer " + two.address().hostPort(), cause);
        awaitWarning("from peer 127.0.0.1: it refuses this member's certificate", "[" + ELSEWHERE + "]");
        assertThat(here.isUsable(2) || there.isUsable(1)).isFalse();
        assertThat(log.warnings()).doesNotHaveDuplicates();
    }

    @Test
    void certificateForAnotherAddress_whileTlsIsOptional_isAccepted() throws Exception {
        start(one, tls("one", ca.issue("one")).withOptional(true));
        PeerTransport there = start(two, tls("two", ca.issue("two", ELSEWHERE)));

        await().atMost(TIMEOUT).until(() -> there.isUsable(1));
    }

    @Test
    void node_withACertificateForAnotherAddress_mayProbeButNotJoin() throws Exception {
        start(one, tls("one", ca.issue("one")))
                .answerJoins(request -> CompletableFuture.completedFuture(
                        JoinReply.newBuilder().setRunning(true).build()));
        PeerTls wrong = tls("wrong", ca.issue("wrong", ELSEWHERE));
        JoinRequest probe = JoinRequest.newBuilder().setProbe(true).build();
        JoinRequest join =
                JoinRequest.newBuilder().setPeerUrl("https://localhost:1").build();

        JoinReply refused = JoinClient.ask(one.address(), wrong, join, TIMEOUT);

        assertThat(refused.getRefusal()).contains("CN=wrong does not name 127.0.0.1");
        assertThat(refused.getTryAgain()).as("DNS may be late").isTrue();
        assertThat(JoinClient.ask(one.address(), wrong, probe, TIMEOUT).getRunning())
                .isTrue();
        assertThat(JoinClient.ask(one.address(), tls("named", ca.issue("named", "localhost")), join, TIMEOUT)
                        .getRunning())
                .isTrue();
    }

    /** Linux connects from 127.0.0.1 to every address of the loopback, as it would from a virtual IP. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void member_whoseKernelPrefersAnotherAddress_joinsAndConnectsFromItsOwn() throws Exception {
        two = new PeerMember(2, new PeerAddress(ELSEWHERE, two.address().port(), 0));
        PeerTls narrow = tls("two", ca.issue("two", ELSEWHERE));
        PeerTransport here = start(one, tls("one", ca.issue("one")));
        here.answerJoins(request -> CompletableFuture.completedFuture(JoinReply.getDefaultInstance()));
        JoinRequest join = JoinRequest.newBuilder()
                .setPeerUrl("https://" + two.address().hostPort())
                .build();

        assertThat(JoinClient.ask(one.address(), narrow, join, TIMEOUT).getRefusal())
                .isEmpty();

        PeerTransport there = start(two, narrow);
        await().atMost(TIMEOUT).until(() -> here.isComplete(2) && there.isComplete(1));
        assertThat(log.warnings()).isEmpty();
    }
}
