package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** Finds a CA that two files of trusted CAs have in common. */
public final class CommonCaFinder {
    private CommonCaFinder() {}

    /**
     * Returns the name of a CA that is in both files, if there is one.
     *
     * @throws IOException with a one-line message that names the file and what is wrong with it
     */
    public static Optional<String> common(Path one, Path other) throws IOException {
        List<X509Certificate> others = Certificates.read(other);
        return Certificates.read(one).stream()
                .filter(others::contains)
                .findFirst()
                .map(authority -> authority.getSubjectX500Principal().getName());
    }
}
