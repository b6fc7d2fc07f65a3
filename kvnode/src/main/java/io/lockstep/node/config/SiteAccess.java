package io.lockstep.node.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The credentials with which this node calls other sites. The files are read again for each connection and each log-in.
 *
 * @param authorities a PEM file with the CAs that signed the other site's certificates; if empty, the JDK's CAs are
 *     used
 * @param certificate a PEM file with the certificate to present to the other site; empty for none
 * @param key a PEM file with the certificate's private key
 * @param user the user to log in as at the other site; empty for none
 * @param passwordFile a file that contains only the user's password
 * @param lease a leading site serves only while every standby has confirmed it within this time; zero turns that off
 * @param allowsOpen whether this site may be less protected than a site whose keys it holds
 */
public record SiteAccess(
        Optional<Path> authorities,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<String> user,
        Optional<Path> passwordFile,
        Duration lease,
        boolean allowsOpen) {
    public static final SiteAccess NONE = new SiteAccess(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Duration.ZERO,
            false);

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

    private static void requireReadable(Path file) {
        if (!Files.isReadable(file)) {
            throw new ConfigException("file \"" + file + "\" of the --site settings does not exist or can't be read");
        }
    }
}
