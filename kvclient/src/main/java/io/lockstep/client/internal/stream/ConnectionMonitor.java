package io.lockstep.client.internal.stream;

import io.lockstep.client.ConnectionState;
import io.lockstep.client.Registration;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.EndpointChannel;
import io.lockstep.client.internal.call.LeaderProbe;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Determines the state of the connection with one round of probes a second, as long as there is a listener or a waiting
 * caller. A round probes the endpoint that succeeded in the previous round or, if none did, all endpoints at once.
 * {@link ProbeResultWindow} derives the state from the results.
 *
 * <p>The lock is shared by the event loop and the user's threads.
 */
public final class ConnectionMonitor {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Listeners that are this many notifications behind skip states until they have caught up. */
    private static final int MAX_QUEUED = 64;

    private final EndpointBalancer balancer;
    private final ListenerDispatcher<ConnectionState> listeners;
    private final ProbeResultWindow window = new ProbeResultWindow();

    /** Completes when the state is known; null while no probes are running. */
    private @Nullable CompletableFuture<ConnectionState> known;

    private @Nullable ConnectionState published;
    private boolean closed;

    private record Result(ConnectionState state, List<EndpointChannel> askNext) {}

    public ConnectionMonitor(RpcCaller caller) {
        this.balancer = caller.balancer();
        this.listeners = new ListenerDispatcher<>(caller.listenerExecutor(), state -> 1, MAX_QUEUED);
        balancer.register(this::close);
    }

    public synchronized Registration add(Consumer<ConnectionState> listener) {
        Registration added = listeners.add(listener, published);
        state();
        return added;
    }

    /**
     * Returns the state, and starts the probes if necessary. The future completes on the event loop, and never fails.
     */
    public synchronized CompletableFuture<ConnectionState> state() {
        Optional<ConnectionState> state = closed ? Optional.of(ConnectionState.DISCONNECTED) : window.state();
        if (state.isPresent()) {
            return CompletableFuture.completedFuture(state.get());
        }
        if (known == null) {
            known = new CompletableFuture<>();
            balancer.schedule(0, () -> round(balancer.channels()));
        }
        return known.copy();
    }

    private void round(List<EndpointChannel> channels) {
        long start = System.nanoTime();
        ask(channels).thenAccept(result -> {
            if (note(result.state())) {
                long pause = PERIOD_NANOS - (System.nanoTime() - start);
                balancer.schedule(Math.max(0, pause), () -> round(result.askNext()));
            }
        });
    }

    /** Probes the endpoints, and completes when the first probe succeeds or all have failed. */
    private CompletableFuture<Result> ask(List<EndpointChannel> channels) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        List<ConnectionState> failed = new ArrayList<>();
        for (EndpointChannel channel : channels) {
            LeaderProbe.send(balancer, channel).thenAccept(state -> {
                if (state == ConnectionState.CONNECTED) {
                    result.complete(new Result(state, List.of(channel)));
                    return;
                }
                synchronized (this) {
                    failed.add(state);
                    if (failed.size() == channels.size()) {
                        result.complete(new Result(Collections.min(failed), balancer.channels()));
                    }
                }
            });
        }
        return result;
    }

    /** Records the result of a round, and returns whether another round is needed. */
    private synchronized boolean note(ConnectionState result) {
        if (closed || known == null) {
            return false;
        }
        window.add(result);
        ConnectionState state = window.state().orElse(null);
        if (state == null) {
            return true;
        }
        known.complete(state);
        if (listeners.isEmpty()) {
            known = null;
            published = null;
            window.clear();
            return false;
        }
        if (state != published && !listeners.isFull()) {
            published = state;
            listeners.publish(state);
        }
        return true;
    }

    private synchronized void close() {
        closed = true;
        listeners.close();
        if (known != null) {
            known.complete(ConnectionState.DISCONNECTED);
        }
    }
}
