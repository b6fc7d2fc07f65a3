package io.lockstep.proto.host;

import io.grpc.ManagedChannelBuilder;
import java.util.function.BiFunction;

/** Builds channels to any host, even if gRPC refuses its name for an underscore, as in Compose's {@code app_etcd_1}. */
public final class GrpcChannelBuilders {
    private GrpcChannelBuilders() {}

    /**
     * @param forAddress the transport's factory method, such as {@code NettyChannelBuilder::forAddress}
     */
    @SuppressWarnings("deprecation") // The alternative would affect all channels of the JVM.
    public static <B extends ManagedChannelBuilder<B>> B to(
            String host, int port, BiFunction<String, Integer, B> forAddress) {
        GrpcProviders.addMissing();
        return host.indexOf('_') < 0
                ? forAddress.apply(host, port)
                : forAddress
                        .apply(host.replace('_', 'x'), port)
                        .nameResolverFactory(new HostNameResolver.Factory(host, port));
    }
}
