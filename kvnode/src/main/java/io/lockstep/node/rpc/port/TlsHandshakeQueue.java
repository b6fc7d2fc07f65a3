package io.lockstep.node.rpc.port;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Paces TLS handshakes. Each takes milliseconds of an event loop, so thousands at once would block the connected clients
 * for longer than their leases last, and then time out together. A loop starts a few, of each host in turn, and serves its
 * other connections before it starts the next ones. The limit of connections bounds the queue.
 */
final class TlsHandshakeQueue {
    static final int STARTS_PER_TURN = 16;

    private final Duration timeout;
    private final TlsHandshakeFailureLog failures;

    /** Each event loop uses only its own queue. A turn is scheduled as long as that exists. */
    private final Map<EventExecutor, Map<String, Set<Runnable>>> waiting = new ConcurrentHashMap<>();

    /** @param timeout how long a client may take for its first bytes, and then for its handshake */
    TlsHandshakeQueue(Duration timeout, TlsHandshakeFailureLog failures) {
        this.timeout = timeout;
        this.failures = failures;
    }

    long timeoutMillis() {
        return timeout.toMillis();
    }

    void failed(Object client, Throwable cause) {
        failures.failed(client, cause, System.nanoTime());
    }

    void add(EventExecutor loop, String host, Runnable start) {
        Map<String, Set<Runnable>> queue = waiting.get(loop);
        if (queue == null) {
            queue = new LinkedHashMap<>();
            waiting.put(loop, queue);
            scheduleTurn(loop, queue);
        }
        queue.computeIfAbsent(host, first -> new LinkedHashSet<>()).add(start);
    }

    void remove(EventExecutor loop, String host, Runnable start) {
        Map<String, Set<Runnable>> queue = waiting.get(loop);
        if (queue != null) {
            queue.computeIfPresent(host, (same, starts) -> starts.remove(start) && starts.isEmpty() ? null : starts);
        }
    }

    /** Uses a timer, since the loop would run an ordinary task before it reads its sockets again. */
    private void scheduleTurn(EventExecutor loop, Map<String, Set<Runnable>> queue) {
        loop.schedule(() -> turn(loop, queue), 1, TimeUnit.MILLISECONDS);
    }

    private void turn(EventExecutor loop, Map<String, Set<Runnable>> queue) {
        try {
            for (int started = 0; started < STARTS_PER_TURN && !queue.isEmpty(); started++) {
                String host = queue.keySet().iterator().next();
                Set<Runnable> starts = Objects.requireNonNull(queue.remove(host));
                Runnable start = starts.iterator().next();
                starts.remove(start);
                if (!starts.isEmpty()) {
                    queue.put(host, starts);
                }
                start.run();
            }
        } finally {
            if (queue.isEmpty()) {
                waiting.remove(loop);
            } else {
                scheduleTurn(loop, queue);
            }
        }
    }
}
