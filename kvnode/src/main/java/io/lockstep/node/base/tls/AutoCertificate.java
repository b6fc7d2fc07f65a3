package io.lockstep.node.base.tls;

import io.lockstep.proto.file.PosixFiles;
import io.lockstep.proto.pem.KeyAndCertificateChain;
import io.lockstep.proto.pem.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The self-signed certificate that a port generates. It has its own directory, and etcd's file names. */
public record AutoCertificate(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCertificate.class);

    /** A new certificate is backdated by this much, so that it is valid on a machine whose clock is behind. */
    private static final Duration CLOCKS_DIFFER = Duration.ofHours(1);

    public Path certificate() {
        return directory.resolve("cert.pem");
    }

    public Path key() {
        return directory.resolve("key.pem");
    }

    /**
     * Generates the certificate if it is missing, expired, or incomplete after a crash. A valid one is kept, since
     * clients may have a copy of it.
     */
    public void ensure(List<String> hosts, Duration validity, Instant now) throws IOException {
        if (isValid(now)) {
            return;
        }
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            byte[] signed =
                    SelfSignedCertificateEncoder.certificate(pair, hosts, now.minus(CLOCKS_DIFFER), now.plus(validity));
            Files.createDirectories(directory);
            write(key(), Pem.format("PRIVATE KEY", pair.getPrivate().getEncoded()), "rw-------");
            write(certificate(), Pem.format("CERTIFICATE", signed), "rw-r--r--");
        } catch (GeneralSecurityException e) {
            throw new IOException("\"" + certificate() + "\" can't be generated: " + e.getMessage(), e);
        }
        LOG.info("generated the self-signed certificate {} for {}", certificate(), hosts);
    }

    private boolean isValid(Instant now) {
        try {
            Instant end = KeyAndCertificateChain.read(certificate(), key())
                    .chain()
                    .get(0)
                    .getNotAfter()
                    .toInstant();
            return end.isAfter(now);
        } catch (IOException missingOrUnfinished) {
            return false;
        }
    }

    private static void write(Path file, String text, String permissions) throws IOException {
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFiles.permissions(file, permissions));
        Files.writeString(file, text);
        PosixFiles.sync(file);
        PosixFiles.syncName(file);
    }
}
