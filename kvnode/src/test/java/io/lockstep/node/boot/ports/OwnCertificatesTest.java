package io.lockstep.node.boot.ports;

import static io.lockstep.fixtures.TestCertificate.ca;
import static io.lockstep.fixtures.TestCertificate.leaf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.fixtures.TestCertificate;
import io.lockstep.fixtures.TestCertificate.Signed;
import io.lockstep.node.KvNode;
import io.lockstep.node.base.tls.LogLines;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node says at its start about its own certificates and CAs. */
@Tag("full")
class OwnCertificatesTest {
    @TempDir
    Path folder;

    private final Signed root = ca("root").selfSigned();

    private TlsFiles files(Signed own, Signed... trusted) throws IOException {
        return new TlsFiles(
                TestCertificate.write(folder.resolve("own.crt"), List.of(own)),
                own.writeKey(folder.resolve("own.key")),
                Optional.of(TestCertificate.write(folder.resolve("ca.crt"), List.of(trusted))));
    }

    private EmbeddedConfig node() {
        return NodeConfig.embedded(folder.resolve("data"));
    }

    private EmbeddedConfig member(TlsFiles files) {
        return node().memberOf("a", Map.of("a", "https://localhost:1", "b", "https://localhost:2"), "token")
                .peerTls(files);
    }

    private static TestCertificate ofMember() {
        return leaf("a").names("DNS:localhost");
    }

    private static List<String> warnings(EmbeddedConfig config) throws IOException {
        try (LogLines log = new LogLines(NodeTls.class)) {
            new NodeTls(config.build()).checkCertificates();
            return log.warnings();
        }
    }

    @Test
    void certificate_asInKubernetesManual_isNoProblem() throws Exception {
        TlsFiles files = files(ofMember().usage(KeyUsage.keyEncipherment).by(root), root);

        assertThat(warnings(member(files).clientUrls("https://localhost:3").clientTls(files)))
                .isEmpty();
    }

    @Test
    void member_thatTheOthersWouldRefuse_doesNotStart_andLeavesItsDirectoryAlone() throws Exception {
        Signed limited = ca("limited").permits("DNS:a.example").selfSigned();
        NodeConfig config = member(files(ofMember().by(limited), limited)).build();

        assertThatThrownBy(() -> KvNode.start(config).close())
                .hasMessageContaining(
                        "other members will refuse \"" + folder.resolve("own.crt") + "\", because the"
                                + " certificate of CN=a names localhost, which the name constraints of CN=limited do not allow");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void member_whoseHostIsOnlyItsCommonName_doesNotStart() throws Exception {
        EmbeddedConfig config = member(files(leaf("localhost").by(root), root));

        assertThatThrownBy(() -> warnings(config)).hasMessageContaining("names its host only in its common name");
    }

    @Test
    void member_withoutPeers_startsAndSaysWhatTheyWouldRefuse() throws Exception {
        TlsFiles files = files(ofMember().signedWith("SHA1withECDSA").by(root), root);

        assertThat(warnings(node().memberOf("a", Map.of("a", "https://localhost:1"), "token")
                        .peerTls(files)))
                .singleElement()
                .asString()
                .contains("other members will refuse", "SHA1withECDSA");
    }

    @Test
    void member_whoseCaHasExpired_startsAndSaysSo() throws Exception {
        Signed old = ca("old").expired().selfSigned();

        assertThat(warnings(member(files(ofMember().by(old), old))))
                .hasSize(2)
                .allMatch(line -> line.contains("the certificate of CN=old has expired"));
    }

    @Test
    void caFile_withUnusableCasNextToAValidOne_isOneLine() throws Exception {
        Signed old = ca("old").expired().selfSigned();
        Signed ofServers = ca("servers").purposes(KeyPurposeId.id_kp_serverAuth).selfSigned();
        TlsFiles files = files(ofMember().by(root), old, root, ofServers);

        assertThat(warnings(node().clientUrls("https://localhost:3").clientTls(files)))
                .singleElement()
                .asString()
                .contains("ca.crt\" holds a CA that admits nobody", "CN=old has expired", "and 1 more");
    }

    @Test
    void clientPort_withACertificateFromAnotherCa_isNoProblem_unlessItHasExpired() throws Exception {
        Signed other = ca("other").selfSigned();
        EmbeddedConfig node = node().clientUrls("https://localhost:3");

        assertThat(warnings(node.clientTls(files(ofMember().by(other), root)))).isEmpty();
        assertThat(warnings(node.clientTls(files(ofMember().expired().by(other), root))))
                .singleElement()
                .asString()
                .contains("clients will refuse", "CN=a has expired", "renew it");
    }
}
