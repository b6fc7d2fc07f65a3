package io.lockstep.node.base.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The certificate chain of an open connection. It is verified again only if the verdict may have changed: after the
 * port's files were reloaded, and after one of its certificates or one of the port's CAs has expired. This class has no
 * clock or I/O, and only the thread of {@link OpenTlsConnections} calls it.
 */
final class AcceptedChain {
    private static final long UNKNOWN = Long.MIN_VALUE;

    /** Throws if a connection with this chain must not stay open. */
    interface Check {
        void accept(X509Certificate[] chain) throws CertificateException;
    }

    /**
     * One reading of the port's files.
     *
     * @param loadedNanos every handshake that began later has used this reading, or a newer one
     */
    record Trust(long loadedNanos, List<X509Certificate> authorities, Check check) {}

    /** One look at all connections of a port. Those with equal chains share one verification. */
    record Review(Trust trust, long nowMillis, Map<List<X509Certificate>, Optional<String>> refusals) {
        Review(Trust trust, long nowMillis) {
            this(trust, nowMillis, new HashMap<>());
        }

        private Optional<String> verify(List<X509Certificate> chain) {
            try {
                trust.check().accept(chain.toArray(X509Certificate[]::new));
                return Optional.empty();
            } catch (CertificateException | RuntimeException e) {
                return Optional.of(HandshakeFailure.reason(e));
            }
        }
    }

    private final List<X509Certificate> chain;

    /** Files that were loaded at this time or later may not have been applied to the chain. */
    private long staleSinceNanos;

    private long nextExpiryMillis = UNKNOWN;

    /** @param beganNanos a time before the connection's engine was created */
    AcceptedChain(List<X509Certificate> chain, long beganNanos) {
        this.chain = chain;
        this.staleSinceNanos = beganNanos;
    }

    /** Returns why the connection must be closed; empty if it may stay open. */
    Optional<String> refusal(Review review) {
        Trust trust = review.trust();
        if (nextExpiryMillis == UNKNOWN) {
            // An expiry before the handshake counts too, because a resumed session is not verified again.
            nextExpiryMillis = firstExpiry(trust, Long.MIN_VALUE);
        }
        boolean isStale = trust.loadedNanos() - staleSinceNanos >= 0;
        if (!isStale && review.nowMillis() <= nextExpiryMillis) {
            return Optional.empty();
        }
        staleSinceNanos = trust.loadedNanos() + 1;
        nextExpiryMillis = firstExpiry(trust, review.nowMillis());
        return review.refusals().computeIfAbsent(chain, review::verify);
    }

    private long firstExpiry(Trust trust, long sinceMillis) {
        return Stream.concat(chain.stream(), trust.authorities().stream())
                .mapToLong(certificate -> certificate.getNotAfter().getTime())
                .filter(expiryMillis -> expiryMillis >= sinceMillis)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
