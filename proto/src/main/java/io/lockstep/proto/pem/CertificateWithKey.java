package io.lockstep.proto.pem;

import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Set;

/** A certificate and its key. */
public record CertificateWithKey(X509Certificate certificate, PrivateKey key) {
    /** Writes both as PEM into new files. The key file is readable only by its owner from its creation on. */
    public void write(Path certificateFile, Path keyFile) throws IOException {
        try {
            write(certificateFile, Pem.format("CERTIFICATE", certificate.getEncoded()), "rw-r--r--");
        } catch (CertificateEncodingException e) {
            throw new IOException(e);
        }
        write(keyFile, Pem.format("PRIVATE KEY", key.getEncoded()), "rw-------");
    }

    private static void write(Path file, String text, String permissions) throws IOException {
        try (SeekableByteChannel out = Files.newByteChannel(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFiles.permissions(file, permissions))) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
        }
        PosixFiles.sync(file);
        PosixFiles.syncName(file);
    }
}
