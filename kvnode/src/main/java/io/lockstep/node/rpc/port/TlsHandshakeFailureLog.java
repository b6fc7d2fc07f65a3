package io.lockstep.node.rpc.port;

import io.lockstep.node.base.tls.HandshakeFailure;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Logs why a client's TLS handshake failed, since the client itself learns very little. Clients keep retrying, so at
 * most {@value #MAX_LINES} lines a minute are logged; the next line reports how many were left out.
 */
final class TlsHandshakeFailureLog {
    static final int MAX_LINES = 10;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Consumer<String> log;

    /**
     * The start of the current minute. Guarded by this, as are the counters, because all event loops report failures.
     */
    private long openedNanos;

    private int lines;
    private int leftOut;

    TlsHandshakeFailureLog(Consumer<String> log, long nowNanos) {
        this.log = log;
        this.openedNanos = nowNanos;
    }

    void failed(Object client, Throwable failure, long nowNanos) {
        String reason = reason(failure);
        if (reason == null) {
            return;
        }
        String line;
        synchronized (this) {
            if (nowNanos - openedNanos >= MINUTE_NANOS) {
                openedNanos = nowNanos;
                lines = 0;
            }
            if (lines == MAX_LINES) {
                leftOut++;
                return;
            }
            lines++;
            line = "no TLS connection for client " + client + ": " + reason
                    + (leftOut == 0 ? "" : " (" + leftOut + " more such lines were left out)");
            leftOut = 0;
        }
        log.accept(line);
    }

    /** Returns the reason to log; null if the client only probed the port, as load balancers do. */
    private static @Nullable String reason(Throwable failure) {
        if (failure instanceof ClosedChannelException) {
            return null;
        }
        if (failure instanceof NotSslRecordException) {
            return "it does not use TLS; its URL must begin with https://";
        }
        return HandshakeFailure.reason(failure);
    }
}
