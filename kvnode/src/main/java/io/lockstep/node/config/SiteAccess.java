package io.lockstep.node.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How this node proves to another site who it is. Secrets stay in their files, which are read again with each connection and each login.
 *
 * @param authorities PEM: who signed the certificates of the other site; empty: one that the JDK trusts
 * @param certificate PEM: shown to the other site; empty: none
 * @param key PEM: the key of the certificate
 * @param user of the other site; empty: none
 * @param passwordFile holds the user's password, and nothing else
 * @param lease this site serves only while each of its standbys has confirmed it within this time; zero: it needs no
 *     confirmation
 */
public record SiteAccess(
        Optional<Path> authorities,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<String> user,
        Optional<Path> passwordFile,
        Duration lease) {
    public static final SiteAccess NONE =
            new SiteAccess(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public SiteAccess {
        if (!lease.isZero()) {
            Settings.SITE_LEASE.check(lease);
        }
        if (certificate.isPresent() != key.isPresent()) {
            throw new ConfigException("--site-cert and --site-key belong together; one is missing");
        }
        if (user.isPresent() != passwordFile.isPresent()) {
            throw new ConfigException("--site-user and --site-password-file belong together; one is missing");
        }
        Stream.of(authorities, certificate, key, passwordFile)
                .flatMap(Optional::stream)
                .forEach(SiteAccess::requireReadable);
    }

    /** A site that needs no confirmation of its standbys. */
    public SiteAccess(
            Optional<Path> authorities,
            Optional<Path> certificate,
            Optional<Path> key,
            Optional<String> user,
            Optional<Path> passwordFile) {
        this(authorities, certificate, key, user, passwordFile, Duration.ZERO);
    }

    private static void requireReadable(Path file) {
        if (!Files.isReadable(file)) {
            throw new ConfigException("file \"" + file + "\" of the --site settings does not exist or can't be read");
        }
    }
}
