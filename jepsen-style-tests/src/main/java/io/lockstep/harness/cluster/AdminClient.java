package io.lockstep.harness.cluster;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.RetryPolicy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends administrative requests to one member with the Java client, as an operator would. Each request is tried once,
 * on a new connection.
 *
 * @param endpoint the member's client port, as {@code host:port}
 */
public record AdminClient(String endpoint, Duration timeout) {
    public static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** The timeout for requests about sites, which may have to catch up with each other first. */
    public static final Duration SITE_TIMEOUT = Duration.ofSeconds(15);

    /**
     * Sends a request and waits for the response.
     *
     * @throws ClientException if the request was rejected or timed out
     */
    public <T> T ask(Function<KvClient, CompletableFuture<T>> request) {
        try (KvClient client = connect()) {
            return request.apply(client).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof ClientException failure ? failure : e;
        }
    }

    /** Sends a request with a plain gRPC stub. A failure is a {@code StatusRuntimeException}. */
    public <S extends AbstractStub<S>, T> T call(Function<Channel, S> newStub, Function<S, T> call) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(endpoint)
                .usePlaintext()
                .disableRetry()
                .build();
        try {
            return call.apply(newStub.apply(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } finally {
            channel.shutdownNow();
        }
    }

    /** Returns a new client, which the caller closes. */
    public KvClient connect() {
        return KvClient.builder()
                .endpoints(endpoint)
                .timeout(timeout)
                .retries(RetryPolicy.NONE)
                .nativeTransport(false)
                .ioThreads(1)
                .build();
    }
}
