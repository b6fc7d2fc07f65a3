package io.lockstep.node.base.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a port's open connections whose certificates it has stopped trusting. TLS itself checks a certificate only
 * during the handshake.
 *
 * <p>As long as there are connections, a thread of this class looks at them once a second. So a call costs nothing, and
 * event loops neither read files nor verify chains for this.
 */
final class OpenTlsConnections {
    private static final Logger LOG = LoggerFactory.getLogger(OpenTlsConnections.class);
    private static final long INTERVAL_MILLIS = 1_000;

    /** Calls in flight get this long to finish, so that a client that has renewed its certificate loses no write. */
    private static final long GRACE_MILLIS = 500;

    private final String port;
    private final Supplier<AcceptedChain.Trust> newest;

    /** Event loops add and remove connections, and the thread reads them. The port's limit of connections bounds them. */
    private final Map<Channel, AcceptedChain> open = new ConcurrentHashMap<>();

    /** Guarded by this, for the event loops and the thread. */
    private boolean hasThread;

    /** @param newest reloads the port's files if they have changed */
    OpenTlsConnections(String port, Supplier<AcceptedChain.Trust> newest) {
        this.port = port;
        this.newest = newest;
    }

    /** Adds a connection whose handshake has succeeded. Called by its event loop. */
    void add(Channel channel, SslHandler tls, long beganNanos) {
        try {
            List<X509Certificate> chain = Arrays.stream(
                            tls.engine().getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
            open.put(channel, new AcceptedChain(chain, beganNanos));
            channel.closeFuture().addListener(closed -> remove(channel));
            startThread();
        } catch (SSLPeerUnverifiedException e) {
            channel.close(); // its revocation could not be noticed
        }
    }

    private synchronized void startThread() {
        if (!hasThread) {
            Thread thread = new Thread(this::run, "lockstep-certificates");
            thread.setDaemon(true);
            thread.start();
            hasThread = true;
        }
    }

    private synchronized void remove(Channel channel) {
        open.remove(channel);
        if (open.isEmpty()) {
            notifyAll();
        }
    }

    private void run() {
        while (awaitNextCheck()) {
            try {
                check();
            } catch (RuntimeException e) {
                LOG.error("{}: a check of the open connections failed", port, e);
            }
        }
    }

    /** Returns false if the thread must end, because no connection is left. */
    private synchronized boolean awaitNextCheck() {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);
        try {
            while (!open.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            LOG.debug("the thread continues as long as it has connections", e);
        }
        hasThread = !open.isEmpty();
        return hasThread;
    }

    private void check() {
        AcceptedChain.Review review = new AcceptedChain.Review(newest.get(), System.currentTimeMillis());
        List<String> closed = new ArrayList<>();
        open.forEach((channel, chain) -> chain.refusal(review).ifPresent(refusal -> {
            closed.add(channel.remoteAddress() + ": " + refusal);
            open.remove(channel);
            close(channel);
        }));
        if (closed.size() == 1) {
            LOG.warn("{}: closed the connection with {}", port, closed.get(0));
        } else if (!closed.isEmpty()) {
            LOG.warn("{}: closed {} connections, such as that with {}", port, closed.size(), closed.get(0));
        }
    }

    /** HTTP/2 takes the first close for a request to send GOAWAY, and would then wait for its watches without end. */
    private static void close(Channel channel) {
        try {
            channel.eventLoop().schedule(() -> closeSocket(channel), GRACE_MILLIS, TimeUnit.MILLISECONDS);
            channel.close();
        } catch (RejectedExecutionException stopping) {
            // The event loop closes its connections when it ends.
        }
    }

    private static void closeSocket(Channel channel) {
        ChannelHandlerContext belowAllHandlers = channel.pipeline().firstContext();
        if (belowAllHandlers != null) {
            belowAllHandlers.close();
        }
    }
}
