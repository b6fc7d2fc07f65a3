package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.putRequest;
import static io.lockstep.fixtures.TestCertificate.ca;
import static io.lockstep.fixtures.TestCertificate.leaf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.fixtures.TestCa;
import io.lockstep.fixtures.TestCertificate;
import io.lockstep.fixtures.TestCertificate.Signed;
import io.lockstep.node.base.tls.OutgoingTls;
import io.lockstep.node.base.tls.TestClient;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.http.HttpLimits;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.asn1.x500.X500Name;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a port does with the issuers of certificates. */
@Tag("full")
@Tag("tls")
class CertificateChainTest {
    private static final String OK = "HTTP/1.1 200 OK";

    @TempDir
    Path folder;

    private TestPort start(List<Signed> chain, Optional<Path> trusted) throws IOException {
        ClientTls tls = new ClientTls(
                TestCertificate.write(folder.resolve("crt"), chain),
                chain.get(0).writeKey(folder.resolve("key")),
                trusted);
        return new TestPort(new FakeNode(), TestPort.LIMITS, HttpLimits.of(TestPort.LIMITS), Optional.of(tls));
    }

    private static Signed signed(TestCertificate certificate, TestCa root) {
        X500Name name = X500Name.getInstance(
                root.certificate().getSubjectX500Principal().getEncoded());
        return certificate.by(name, new KeyPair(root.certificate().getPublicKey(), root.key()));
    }

    @Test
    void intermediate_signedByTwoRoots_isSentTwice_andServesTheClientsOfBoth() throws Exception {
        List<TestCa> roots = List.of(new TestCa("old"), new TestCa("new"));
        TestCertificate issuer = ca("issuer");
        Signed byOld = signed(issuer, roots.get(0));
        List<Signed> chain = List.of(leaf("server").by(byOld), byOld, signed(issuer, roots.get(1)));

        try (TestPort port = start(chain, Optional.empty())) {
            for (TestCa root : roots) {
                try (SSLSocket socket = new TestClient(root, null).connect(port.address(), "TLSv1.3")) {
                    assertThat(socket.getSession().getPeerCertificates()).hasSize(3);
                }
            }
        }
    }

    @Test
    void node_connectingToASiteThatTrustsOnlyTheSecondRoot_isAdmitted() throws Exception {
        Signed next = ca("new").selfSigned();
        TestCertificate issuer = ca("issuer");
        Signed byOld = issuer.by(ca("old").selfSigned());
        List<Signed> chain = List.of(leaf("site").by(byOld), byOld, issuer.by(next));
        Optional<Path> trusted = Optional.of(TestCertificate.write(folder.resolve("ca"), List.of(next)));

        try (TestPort port = start(chain, trusted)) {
            for (boolean isNative : List.of(false, OpenSsl.isAvailable())) {
                SslContext tls = OutgoingTls.context(
                        trusted, Optional.of(folder.resolve("crt")), Optional.of(folder.resolve("key")), isNative);
                ManagedChannel channel = NettyChannelBuilder.forAddress(
                                "127.0.0.1", port.address().getPort())
                        .sslContext(tls)
                        .build();
                try {
                    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
                    assertThat(kv.put(putRequest("k")).hasHeader()).isTrue();
                } finally {
                    channel.shutdownNow();
                }
            }
        }
    }

    /** The client does not send its CA, and its own certificate stays valid. */
    @Test
    void session_afterItsCaHasExpired_isNotResumed() throws Exception {
        TestCa ofServer = new TestCa("server's");
        List<Signed> chain = List.of(signed(leaf("server"), ofServer));
        // The first handshake of a JVM may take seconds.
        try (TestPort port = start(chain, Optional.empty())) {
            assertThat(new TestClient(ofServer, null).get(port.address(), "TLSv1.3", "/version"))
                    .startsWith(OK);
        }
        Signed brief = ca("brief").validFor(Duration.ofSeconds(5)).selfSigned();
        Signed own = leaf("bob").by(brief);
        TestClient bob = new TestClient(
                ofServer, new TestCa.Issued(own.certificate(), own.pair().getPrivate()));

        try (TestPort port = start(chain, Optional.of(TestCertificate.write(folder.resolve("ca"), List.of(brief))))) {
            assertThat(bob.get(port.address(), "TLSv1.3", "/version")).startsWith(OK);

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !bob.get(port.address(), "TLSv1.3", "/version").contains(OK));
        }
    }
}
