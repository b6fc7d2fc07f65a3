package io.lockstep.client.internal.stream;

import io.lockstep.client.ClientException;
import io.lockstep.client.WatchEvent;
import io.lockstep.client.internal.call.EndpointBalancer;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/**
 * Starts a watch for each subscriber, which gets its subscription when the watch has started.
 *
 * @param waits whether {@link #subscribe} blocks until the watch has started
 */
public record WatchPublisher(Source source, EndpointBalancer balancer, Executor executor, boolean waits)
        implements Flow.Publisher<WatchEvent> {
    /** Starts a watch. */
    @FunctionalInterface
    public interface Source {
        ResumableWatch watch(Consumer<WatchEvent> listener, Consumer<ClientException> ended);
    }

    @Override
    public void subscribe(Flow.Subscriber<? super WatchEvent> subscriber) {
        new WatchSubscription(Objects.requireNonNull(subscriber), this).start();
    }
}
