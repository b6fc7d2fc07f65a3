package io.lockstep.node.raft.transport;

import com.google.common.base.Throwables;
import io.lockstep.node.base.tls.HandshakeFailure;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Logs why TLS with another member has failed. Members retry several times a second, so a line is repeated only after
 * its failure has stopped for a minute. Event loops call this class, hence the lock.
 */
final class PeerTlsFailureLog {
    /** While this many different failures keep occurring, further ones are not logged. */
    static final int MAX_FAILURES = 64;

    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Consumer<String> log;

    /** When the failure of each line last occurred. */
    private final Map<String, Long> failedNanos = new HashMap<>();

    PeerTlsFailureLog(Consumer<String> log) {
        this.log = log;
    }

    /**
     * @param connection such as "from peer 10.0.0.7", without the caller's port, which differs for each attempt
     * @param ownFault says what may be wrong with this member's certificate
     */
    void failed(String connection, Throwable failure, Supplier<String> ownFault, long nowNanos) {
        if (!isOfTls(failure)) {
            return;
        }
        Optional<String> alert = HandshakeFailure.certificateAlert(failure);
        String line = "no TLS connection " + connection + ": "
                + alert.map(name -> "it refuses this member's certificate (" + name + ")")
                        .orElseGet(() -> reason(failure));
        if (isNew(line, nowNanos)) {
            log.accept(alert.isPresent() ? line + ": " + ownFault.get() : line);
        }
    }

    /** A connection that merely ends or hangs is a probe of the port, or is reported by its link. */
    private static boolean isOfTls(Throwable failure) {
        return !(failure instanceof SslHandshakeTimeoutException)
                && Throwables.getCausalChain(failure).stream().anyMatch(SSLException.class::isInstance);
    }

    private static String reason(Throwable failure) {
        return Throwables.getRootCause(failure) instanceof NotSslRecordException
                ? "it does not use TLS"
                : HandshakeFailure.reason(failure);
    }

    private synchronized boolean isNew(String line, long nowNanos) {
        failedNanos.values().removeIf(lastNanos -> nowNanos - lastNanos >= QUIET_NANOS);
        boolean fits = failedNanos.size() < MAX_FAILURES || failedNanos.containsKey(line);
        return fits && failedNanos.put(line, nowNanos) == null;
    }
}
