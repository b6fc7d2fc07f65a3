package io.lockstep.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.fixtures.TestCa;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"})
class NativeTlsTest {
    @TempDir
    Path folder;

    private TestCa ca;
    private PemFiles files;
    private PortTlsContexts port;

    @BeforeEach
    void port() throws Exception {
        ca = new TestCa("ca");
        files = new PemFiles(
                folder.resolve("crt"), folder.resolve("key"), Optional.of(ca.writeTo(folder.resolve("ca"))));
        ca.issue("server").writeTo(files.certificate(), files.key());
        port = new PortTlsContexts("port", files, TlsRules.NONE, "h2");
    }

    /** This also shows that the two runs of the tag differ. */
    @Test
    @Tag("tls")
    void port_usesBoringSslInBothDirections_unlessItIsTurnedOff() {
        for (SslContext context : new SslContext[] {port.server("host"), port.client()}) {
            SSLEngine engine = context.newEngine(ByteBufAllocator.DEFAULT);
            ReferenceCountUtil.release(engine);

            assertThat(engine instanceof ReferenceCountedOpenSslEngine)
                    .isNotEqualTo(Boolean.getBoolean("io.netty.handler.ssl.noOpenSsl"));
        }
    }

    @Test
    @Tag("full")
    void reload_freesTheOldContext_whenItsLastConnectionCloses() throws Exception {
        ReloadingSslContext server = new ReloadingSslContext(port, false, () -> SslProvider.OPENSSL);
        var old = (ReferenceCountedOpenSslContext) port.withNewest(server, Function.identity());
        SSLEngine connection = server.newEngine(ByteBufAllocator.DEFAULT);

        ca.issue("renewed").writeTo(files.certificate(), files.key());
        await().atMost(Duration.ofMinutes(1)).until(() -> !port.withNewest(server, old::equals));

        assertThat(old.refCnt()).isEqualTo(1);
        ReferenceCountUtil.release(connection);
        assertThat(old.refCnt()).isZero();
    }

    @Test
    void settingOfTheJdksTls_thatBoringSslWouldIgnore_isAnObstacle() {
        assertThat(NativeTls.jdkSetting()).isEmpty();
        System.setProperty("jdk.tls.server.SignatureSchemes", "ecdsa_secp384r1_sha384");
        try {
            assertThat(NativeTls.jdkSetting()).contains("the system property jdk.tls.server.SignatureSchemes is set");
        } finally {
            System.clearProperty("jdk.tls.server.SignatureSchemes");
        }
    }

    @Test
    void errorsOfBoringSsl_areReportedInWords() {
        assertThat(HandshakeFailure.reason(
                        new SSLException("error:10000418:SSL routines:OPENSSL_internal:TLSV1_ALERT_UNKNOWN_CA")))
                .isEqualTo("Received fatal alert: unknown_ca");
        assertThat(HandshakeFailure.reason(
                        new SSLException("error:100000b8:SSL routines:OPENSSL_internal:NO_SHARED_CIPHER")))
                .isEqualTo("no shared cipher");
    }
}
