package io.lockstep.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.TestCa;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes between two members, without a network. */
@Tag("tls")
class MemberTlsTest {
    private static final int FLIGHTS = 5;

    @TempDir
    Path folder;

    private TestCa ca;

    @BeforeEach
    void authority() throws Exception {
        ca = new TestCa("ca");
    }

    private PemFiles files(String name) throws Exception {
        PemFiles files = new PemFiles(
                folder.resolve(name + ".crt"),
                folder.resolve(name + ".key"),
                Optional.of(ca.writeTo(folder.resolve("ca"))));
        ca.issue(name).writeTo(files.certificate(), files.key());
        return files;
    }

    private static MemberTls member(PemFiles files, TlsRules rules) {
        return new MemberTls(files, Optional.empty(), rules);
    }

    /** Empty: both sides accept. */
    private static String refusal(MemberTls caller, MemberTls callee) throws Exception {
        SslHandler server = PortTlsContexts.ofMembers(callee)
                .server(PortTlsContexts.ANY_HOST)
                .newHandler(ByteBufAllocator.DEFAULT);
        SslHandler client =
                PortTlsContexts.ofMembers(caller).client().newHandler(ByteBufAllocator.DEFAULT, "localhost", 1);
        server.setHandshakeTimeoutMillis(0);
        client.setHandshakeTimeoutMillis(0);
        EmbeddedChannel listening = new EmbeddedChannel(server);
        EmbeddedChannel calling = new EmbeddedChannel(client);
        try {
            for (int i = 0; i < FLIGHTS; i++) {
                carry(calling, listening);
                carry(listening, calling);
            }
            return server.handshakeFuture().isSuccess()
                            && client.handshakeFuture().isSuccess()
                    ? ""
                    : "unfinished";
        } catch (RuntimeException refused) {
            return HandshakeFailure.reason(refused);
        }
    }

    private static void carry(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    @Test
    @Tag("full")
    void allowedNames_countInBothDirections() throws Exception {
        TlsRules rules = new TlsRules(TlsProtocols.ALL, Optional.empty(), List.of("member"), List.of());
        MemberTls member = member(files("member"), rules);
        MemberTls other = member(files("other"), TlsRules.NONE);

        assertThat(refusal(member, member)).isEmpty();
        assertThat(refusal(other, member)).contains("CN=other has none of the allowed common names [member]");
        assertThat(refusal(member, other)).contains("CN=other has none of the allowed common names [member]");
    }

    @Test
    @Tag("full")
    void revokedMember_isRefusedInBothDirections() throws Exception {
        MemberTls revoked = member(files("revoked"), TlsRules.NONE);
        Path list = Files.write(
                folder.resolve("crl"),
                ca.revoke(KeyMaterial.load(revoked.files()).chain().get(0)));
        MemberTls member =
                member(files("member"), new TlsRules(TlsProtocols.ALL, Optional.of(list), List.of(), List.of()));

        assertThat(refusal(revoked, member)).contains("CN=revoked is revoked");
        assertThat(refusal(member, revoked)).contains("CN=revoked is revoked");
    }

    @Test
    void certificateForConnecting_isAcceptedByMembersThatHaveOneToo() throws Exception {
        MemberTls single = member(files("both"), TlsRules.NONE);
        ca.goodFor(KeyPurposeId.id_kp_serverAuth);
        PemFiles server = files("server");
        ca.goodFor(KeyPurposeId.id_kp_clientAuth);
        MemberTls split = new MemberTls(server, Optional.of(files("client")), TlsRules.NONE);

        assertThat(refusal(split, split)).isEmpty();
        assertThat(refusal(split, single)).contains("CN=client is not valid for servers");
    }
}
