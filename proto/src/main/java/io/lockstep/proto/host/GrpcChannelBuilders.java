package io.lockstep.proto.host;

import io.grpc.ManagedChannelBuilder;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.function.BiFunction;

/**
 * Builds channels to any host, even if gRPC refuses its name, as it does Compose's {@code app_etcd_1} and Swarm's
 * {@code etcd.1.7xk2}. A name that does not exist then fails like any other, when it is resolved.
 */
public final class GrpcChannelBuilders {
    private GrpcChannelBuilders() {}

    /**
     * @param forAddress the transport's factory method, such as {@code NettyChannelBuilder::forAddress}
     */
    @SuppressWarnings("deprecation") // The alternative would affect all channels of the JVM.
    public static <B extends ManagedChannelBuilder<B>> B to(
            String host, int port, BiFunction<String, Integer, B> forAddress) {
        GrpcProviders.addMissing();
        return isAcceptedByGrpc(host)
                ? forAddress.apply(host, port)
                : forAddress.apply("host.invalid", port).nameResolverFactory(new HostNameResolver.Factory(host, port));
    }

    private static boolean isAcceptedByGrpc(String host) {
        try {
            return new URI(null, null, host, 1, null, null, null).getHost() != null;
        } catch (URISyntaxException refused) {
            return false;
        }
    }
}
