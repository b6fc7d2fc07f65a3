package io.lockstep.proto.host;

import io.grpc.ManagedChannelBuilder;
import java.util.function.BiFunction;

/** Channels to any host. gRPC itself refuses names with an underscore, such as Docker Compose's {@code app_etcd_1}. */
public final class HostChannels {
    private HostChannels() {}

    /** @param forAddress the transport's own method of that name */
    @SuppressWarnings("deprecation") // The other way to set a resolver changes all channels of the JVM.
    public static <B extends ManagedChannelBuilder<B>> B to(
            String host, int port, BiFunction<String, Integer, B> forAddress) {
        GrpcProviders.addMissing();
        return host.indexOf('_') < 0
                ? forAddress.apply(host, port)
                : forAddress
                        .apply(host.replace('_', 'x'), port)
                        .nameResolverFactory(new HostLookup.Factory(host, port));
    }
}
