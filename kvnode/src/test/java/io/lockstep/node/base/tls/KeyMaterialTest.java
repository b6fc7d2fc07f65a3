package io.lockstep.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.fixtures.TestCa;
import io.lockstep.fixtures.TestCertificate;
import io.lockstep.fixtures.TestCertificate.Signed;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x9.ECNamedCurveTable;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyMaterialTest {
    @TempDir
    Path directory;

    private Path certificate;
    private Path key;

    @BeforeEach
    void files() {
        certificate = directory.resolve("x.crt");
        key = directory.resolve("x.key");
    }

    private KeyMaterial load() throws IOException {
        return KeyMaterial.load(new PemFiles(certificate, key, Optional.empty()));
    }

    private static X509Certificate selfSigned(KeyPair pair, String signature) throws Exception {
        X500Principal name = new X500Principal("CN=x");
        return new JcaX509CertificateConverter()
                .getCertificate(new JcaX509v3CertificateBuilder(
                                name,
                                BigInteger.ONE,
                                Date.from(Instant.now().minusSeconds(60)),
                                Date.from(Instant.now().plusSeconds(3600)),
                                name,
                                pair.getPublic())
                        .build(new JcaContentSignerBuilder(signature).build(pair.getPrivate())));
    }

    private static KeyPair pair(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    @Test
    void chain_withOtherCertificates_isSentAsItIs_unlessItIsTooLongForTheJdk() throws Exception {
        TestCa root = new TestCa("root");
        TestCa middle = root.authority("middle");
        X509Certificate own = middle.issue("port").writeTo(certificate, key).certificate();
        X509Certificate other = new TestCa("other").certificate();
        Files.writeString(
                certificate,
                Stream.of(own, root.certificate(), other, own, middle.certificate())
                        .map(TestCa::pem)
                        .collect(Collectors.joining()));
        assertThat(load().chain()).containsExactly(own, root.certificate(), other, middle.certificate());

        for (int i = 0; i < 5; i++) {
            Files.writeString(certificate, TestCa.pem(new TestCa("bundled").certificate()), StandardOpenOption.APPEND);
        }
        assertThat(load().chain()).containsExactly(own, middle.certificate(), root.certificate());
    }

    @Test
    @Tag("full")
    void context_thatTheJdkRefuses_namesTheFilesAndTheFirstCause() throws Exception {
        TestCa.Issued own = new TestCa("root").issue("port");
        SslContextBuilder twice = SslContextBuilder.forServer(own.key(), own.certificate(), own.certificate());

        assertThatThrownBy(() -> KeyMaterial.build(twice, List.of(certificate)))
                .hasMessageContaining(certificate.toString())
                .hasMessageContaining("chain is not valid");
    }

    /** As {@code openssl genrsa -traditional}, cfssl and kubeadm write it. */
    @ParameterizedTest
    @ValueSource(ints = {1024, 2048})
    @Tag("full")
    void rsaKey_ofPkcs1_isRead(int bits) throws Exception {
        KeyPair pair = pair("RSA", bits);
        TestCa.write(certificate, TestCa.pem(selfSigned(pair, "SHA256withRSA")));
        byte[] inner = PrivateKeyInfo.getInstance(pair.getPrivate().getEncoded())
                .parsePrivateKey()
                .toASN1Primitive()
                .getEncoded();
        TestCa.write(key, TestCa.pem("RSA PRIVATE KEY", inner));

        assertThat(load().key()).isEqualTo(pair.getPrivate());
    }

    /** As {@code openssl ecparam -genkey} writes it, with the curve in a block of its own before it. */
    @ParameterizedTest
    @ValueSource(ints = {256, 521})
    void ecKey_ofSec1_isRead(int bits) throws Exception {
        KeyPair pair = pair("EC", bits);
        TestCa.write(certificate, TestCa.pem(selfSigned(pair, "SHA256withECDSA")));
        var curve = ECNamedCurveTable.getOID(bits == 256 ? "P-256" : "P-521");
        BigInteger number = ((ECPrivateKey) pair.getPrivate()).getS();
        byte[] sec1 = new org.bouncycastle.asn1.sec.ECPrivateKey(bits, number, curve).getEncoded();
        TestCa.write(key, TestCa.pem("EC PARAMETERS", curve.getEncoded()) + TestCa.pem("EC PRIVATE KEY", sec1));

        assertThat(((ECPrivateKey) load().key()).getS()).isEqualTo(number);
    }

    @Test
    void ed25519Key_isRead() throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        TestCa.write(certificate, TestCa.pem(selfSigned(pair, "Ed25519")));
        TestCa.write(key, TestCa.pem("PRIVATE KEY", pair.getPrivate().getEncoded()));

        assertThat(load().key().getAlgorithm()).isEqualTo("EdDSA");
    }

    @Test
    void certificateAndKey_inOneFileWithText_areRead() throws Exception {
        TestCa.Issued issued = new TestCa("ca").issue("n");
        String both = "Certificate:\n    Data: - text -\n" + TestCa.pem(issued.certificate())
                + TestCa.pem("PRIVATE KEY", issued.key().getEncoded());
        TestCa.write(certificate, both);
        key = certificate;

        KeyMaterial material = load();

        assertThat(material.chain()).containsExactly(issued.certificate());
        assertThat((PrivateKey) material.key()).isEqualTo(issued.key());
    }

    @Test
    void authorities_severalInOneFile_areAllRead() throws Exception {
        TestCa old = new TestCa("old");
        TestCa next = new TestCa("next");
        old.issue("n").writeTo(certificate, key);
        Path bundle = directory.resolve("ca.crt");
        TestCa.write(bundle, TestCa.pem(old.certificate()) + TestCa.pem(next.certificate()));

        assertThat(KeyMaterial.load(new PemFiles(certificate, key, Optional.of(bundle)))
                        .authorities()
                        .orElseThrow())
                .containsExactly(old.certificate(), next.certificate());
    }

    @Test
    void keyOfAnotherCertificate_isRefused() throws Exception {
        TestCa ca = new TestCa("ca");
        ca.issue("one").writeTo(certificate, key);
        ca.issue("two").writeTo(certificate, directory.resolve("two.key"));

        assertThatThrownBy(this::load).hasMessage("\"" + key + "\" is not the key of \"" + certificate + "\"");
        TestCa.write(
                key, TestCa.pem("PRIVATE KEY", pair("RSA", 1024).getPrivate().getEncoded()));
        assertThatThrownBy(this::load).hasMessageContaining("is not the key of");
    }

    @Test
    void fileThatIsNotWhole_missingOrEncrypted_isNamedWithTheReason() throws Exception {
        new TestCa("ca").issue("n").writeTo(certificate, key);
        String whole = Files.readString(key);
        String half = whole.substring(0, whole.length() / 2);
        for (String cut : List.of(half, whole + half, half + "\n" + whole, whole + "-----BEGIN PRIV")) {
            TestCa.write(key, cut);
            assertThatThrownBy(this::load).hasMessage("\"" + key + "\" is not a PEM file, or is truncated");
        }
        TestCa.write(key, whole.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"));
        assertThatThrownBy(this::load).hasMessageContaining("is encrypted");
        TestCa.write(key, Files.readString(certificate));
        assertThatThrownBy(this::load).hasMessage("\"" + key + "\" holds no private key");
        TestCa.write(key, TestCa.pem("EC PRIVATE KEY", new byte[] {0x30, 0x7f, 1}));
        assertThatThrownBy(this::load).hasMessageContaining("damaged private key");
        Files.delete(key);
        assertThatThrownBy(this::load).hasMessage("\"" + key + "\" does not exist");
    }

    @Test
    void certificate_withoutASubject_isReadOnlyIfItsCaHasOne() throws Exception {
        X500Name empty = new X500Name(new RDN[0]);
        TestCertificate nameless = TestCertificate.leaf("x")
                .subject(empty)
                .with(
                        Extension.subjectAlternativeName,
                        true,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, "db")));
        Signed ca = TestCertificate.ca("ca").selfSigned();
        Signed issued = nameless.by(ca);
        issued.writeKey(key);

        TestCertificate.write(certificate, List.of(issued));
        assertThat(load().chain()).hasSize(1);

        // Made by "openssl req -x509 -subj /", because Bouncy Castle writes no empty issuer.
        String selfSigned = """
                -----BEGIN CERTIFICATE-----
                MIIBAjCBtaADAgECAhRHhp8SIx//0jZwHnpOCElsCMJmTjAFBgMrZXAwADAeFw0y
                NzAxMTAxNDEyMDhaFw0yNzAxMTIxNDEyMDhaMAAwKjAFBgMrZXADIQDhhawJI+YE
                QAJo7p85wqS2n1LFT6h+4QPtuWCbBdnKt6NBMD8wDAYDVR0TAQH/BAIwADAQBgNV
                HREBAf8EBjAEggJkYjAdBgNVHQ4EFgQUlYQbmaV4mKN59+slor2oA+f2TUYwBQYD
                K2VwA0EAHiwTsDX1Btb04qUzAIOFgqTHGrJ1dG5rUEZeXMuwkROixvc9UZ+GKQZt
                rctWhafhXp3rB/jLNNP0PeNHyBp8Dg==
                -----END CERTIFICATE-----
                """;
        String notCritical = TestCa.pem(nameless.names("DNS:db").by(ca).certificate());
        for (String refused : List.of(selfSigned, notCritical)) {
            TestCa.write(certificate, refused);
            assertThatThrownBy(this::load)
                    .hasMessageContainingAll(certificate.toString(), "give the certificate and its CA a subject")
                    .hasMessageNotContaining("damaged");
        }
        TestCa.write(certificate, TestCa.pem("CERTIFICATE", new byte[] {0x30, 1, 1}));
        assertThatThrownBy(this::load).hasMessageContaining("damaged certificate");
    }
}
