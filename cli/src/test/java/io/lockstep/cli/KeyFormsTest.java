package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.proto.pem.Pem;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The keys that kubeadm, cfssl and OpenSSL write work at both ends of a connection. */
@Tag("full")
class KeyFormsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "RSA, 2048, SHA256withRSA, RSA PRIVATE KEY",
        "EC, 256, SHA256withECDSA, EC PRIVATE KEY",
        "Ed25519, 255, Ed25519, PRIVATE KEY"
    })
    void key_inAnyFormThatEtcdTakes_worksForNodeAndKv(String algorithm, int bits, String signature, String block)
            throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        Path certificate = Files.writeString(directory.resolve("crt"), edited("CERTIFICATE", signed(pair, signature)));
        Path key = Files.writeString(directory.resolve("key"), edited(block, bare(pair)));
        Files.writeString(directory.resolve("misnamed"), Pem.format("PRIVATE KEY", bare(pair)));

        try (KvNode node = KvNode.start(NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(certificate, key, Optional.of(certificate)))
                .build())) {
            for (String file : List.of("key", "misnamed")) {
                String line = "put a 1 --command-timeout 60s --cacert crt --cert crt --key " + file
                        + " --endpoints 127.0.0.1:"
                        + node.clientAddresses().get(0).getPort();
                assertThat(new KvRun(Map.of(), directory).run(line.split(" ")))
                        .isEqualTo(new KvRun.Result(0, "OK\n", ""));
            }
        }
    }

    /** A connection may also end before its alert is read, so the command is repeated. */
    @ParameterizedTest
    @ValueSource(strings = {"TLS1.2", "TLS1.3"})
    void clientCertificate_thatTheServerMisses_isNamedInTheAdvice(String version) throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        Path certificate = Files.writeString(directory.resolve("crt"), edited("CERTIFICATE", signed(pair, "Ed25519")));
        Path key = Files.writeString(directory.resolve("key"), edited("PRIVATE KEY", bare(pair)));
        NodeFlags flags = new NodeFlags();
        new CommandLine(flags).parseArgs("--tls-max-version=" + version);

        try (KvNode node = KvNode.start(NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(certificate, key, Optional.of(certificate)))
                .ports(flags.toConfig().ports())
                .build())) {
            String line = "get a --command-timeout 10s --cacert crt --endpoints 127.0.0.1:"
                    + node.clientAddresses().get(0).getPort();
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(new KvRun(Map.of(), directory)
                                    .run(line.split(" "))
                                    .err())
                            .contains("a client certificate", "check --cert and --key"));
        }
    }

    @Test
    void serverCertificate_thatHasExpired_isNamedInTheAdvice() throws Exception {
        TestCa ca = new TestCa("ca", new TestCa.Validity(Duration.ofDays(2), Duration.ofDays(-1)));
        ca.writeTo(directory.resolve("ca"));
        ca.issue("server").writeTo(directory.resolve("crt"), directory.resolve("key"));

        try (KvNode node = KvNode.start(NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(directory.resolve("crt"), directory.resolve("key"), Optional.empty()))
                .build())) {
            String line = "get a --command-timeout 10s --cacert ca --endpoints 127.0.0.1:"
                    + node.clientAddresses().get(0).getPort();
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(new KvRun(Map.of(), directory)
                                    .run(line.split(" "))
                                    .err())
                            .contains("the server's certificate has expired"));
        }
    }

    /** With a header, and with blanks and CR at the ends of its lines. */
    private static String edited(String type, byte[] der) {
        return Pem.format(type, der).replaceFirst("\n", "\nComment: mine\n\n").replace("\n", " \t\r\n");
    }

    private static byte[] bare(KeyPair pair) throws Exception {
        if (pair.getPrivate() instanceof ECPrivateKey ec) {
            return new org.bouncycastle.asn1.sec.ECPrivateKey(256, ec.getS(), X9ObjectIdentifiers.prime256v1)
                    .getEncoded();
        }
        byte[] pkcs8 = pair.getPrivate().getEncoded();
        return pair.getPrivate().getAlgorithm().equals("RSA")
                ? PrivateKeyInfo.getInstance(pkcs8).getPrivateKey().getOctets()
                : pkcs8;
    }

    private static byte[] signed(KeyPair pair, String signature) throws Exception {
        X500Principal name = new X500Principal("CN=both");
        Instant now = Instant.now();
        return new JcaX509v3CertificateBuilder(
                        name,
                        BigInteger.ONE,
                        Date.from(now.minus(Duration.ofHours(1))),
                        Date.from(now.plus(Duration.ofDays(1))),
                        name,
                        pair.getPublic())
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")))
                .build(new JcaContentSignerBuilder(signature).build(pair.getPrivate()))
                .getEncoded();
    }
}
