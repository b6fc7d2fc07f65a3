package io.lockstep.node.rpc.auth;

import io.grpc.Metadata;
import io.lockstep.node.base.tls.CertificateNames;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The unverified credentials of a call.
 *
 * @param token null if the call has none
 * @param session the connection's TLS session; null without TLS, or if its certificate must not identify a user
 */
public record Credentials(@Nullable String token, @Nullable SSLSession session) {
    public static final Credentials NONE = new Credentials(null, null);

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String NAME = "lockstep.commonName";
    private static final String BEARER = "Bearer ";

    /**
     * Returns these credentials with the token from the metadata: the first {@code token} entry, as gRPC clients send
     * it, or else the first {@code authorization} entry, as HTTP clients do.
     */
    public Credentials withTokenOf(Metadata metadata) {
        String given = first(metadata, TOKEN);
        if (given == null) {
            given = first(metadata, AUTHORIZATION);
        }
        if (given == null) {
            return this;
        }
        boolean prefixed = given.regionMatches(true, 0, BEARER, 0, BEARER.length());
        return new Credentials(prefixed ? given.substring(BEARER.length()).strip() : given, session);
    }

    private static @Nullable String first(Metadata metadata, Metadata.Key<String> key) {
        Iterable<String> values = metadata.getAll(key);
        return values == null ? null : values.iterator().next();
    }

    public static Credentials of(@Nullable SSLSession session) {
        return session == null ? NONE : new Credentials(null, session);
    }

    /**
     * Returns the common name of the client's verified certificate; null if there is no certificate or it has no such
     * name.
     */
    public @Nullable String commonName() {
        if (session == null) {
            return null;
        }
        // Cache the name in the session: every write needs it, and each lookup parses a name or throws.
        if (session.getValue(NAME) instanceof Optional<?> known) {
            return (String) known.orElse(null);
        }
        String name = commonName(session);
        session.putValue(NAME, Optional.ofNullable(name));
        return name;
    }

    private static @Nullable String commonName(SSLSession session) {
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate certificate
                    ? CertificateNames.commonName(certificate).orElse(null)
                    : null;
        } catch (SSLPeerUnverifiedException noCertificate) {
            return null;
        }
    }

    /** Omits the token, which is a secret. */
    @Override
    public String toString() {
        return "Credentials[token=" + (token == null ? "none" : "given") + ", tls=" + (session != null) + "]";
    }
}
