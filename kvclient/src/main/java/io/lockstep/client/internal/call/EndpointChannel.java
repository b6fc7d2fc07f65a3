package io.lockstep.client.internal.call;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.lockstep.client.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint with its {@link EndpointLatency} and its channel, which is opened on first use. The lock is shared by the
 * calling threads and the thread that closes the client.
 */
public final class EndpointChannel {
    private static final long TERMINATION_SECONDS = 5;

    private final Endpoint endpoint;
    private final EndpointLatency latency = new EndpointLatency();
    private final @Nullable GrpcChannelFactory channelFactory;
    private final List<ClientInterceptor> interceptors;
    private final @Nullable Channel given;
    private @Nullable Channel channel;
    private @Nullable ManagedChannel opened;
    private boolean closed;
    private boolean used;

    /** Opens its own network channel to the endpoint, on first use. */
    public EndpointChannel(Endpoint endpoint, GrpcChannelFactory channelFactory, List<ClientInterceptor> interceptors) {
        this.endpoint = endpoint;
        this.channelFactory = channelFactory;
        this.interceptors = new ArrayList<>(interceptors);
        this.given = null;
    }

    /** Uses a channel that the user provides and closes. */
    public EndpointChannel(Endpoint endpoint, Channel given, List<ClientInterceptor> interceptors) {
        this.endpoint = endpoint;
        this.channelFactory = null;
        this.interceptors = new ArrayList<>(interceptors);
        this.given = given;
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** Adds an interceptor, before the channel is first used. */
    synchronized void intercept(ClientInterceptor outermost) {
        interceptors.add(outermost);
    }

    EndpointLatency latency() {
        return latency;
    }

    public synchronized Channel channel() {
        used = true;
        if (channel == null) {
            channel = ClientInterceptors.intercept(given != null ? given : open(), interceptors);
        }
        return channel;
    }

    private Channel open() {
        ManagedChannel fresh = Objects.requireNonNull(channelFactory).open(endpoint, this::takeUsed);
        if (closed) {
            fresh.shutdownNow();
        }
        opened = fresh;
        return fresh;
    }

    private synchronized boolean takeUsed() {
        boolean was = used;
        used = false;
        return was;
    }

    synchronized void shutdown() {
        closed = true;
        if (opened != null) {
            opened.shutdownNow();
        }
    }

    void awaitTermination() {
        ManagedChannel ending;
        synchronized (this) {
            ending = opened;
        }
        if (ending == null) {
            return;
        }
        try {
            ending.awaitTermination(TERMINATION_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
