package io.lockstep.proto.host;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import io.grpc.internal.DnsNameResolverProvider;
import io.grpc.internal.PickFirstLoadBalancerProvider;

/**
 * gRPC finds its name resolvers and load balancers through service files, and several of its jars have files of the
 * same name. A fat jar keeps only one of each unless its build merges them. Whether a channel can connect then depends
 * on the order of the jars.
 */
public final class GrpcProviders {
    private GrpcProviders() {}

    /**
     * Registers the two providers that our channels need, if they are missing. Call it before building a channel. It
     * never replaces a provider, so the application's other channels keep theirs.
     */
    public static synchronized void addMissing() {
        NameResolverRegistry resolvers = NameResolverRegistry.getDefaultRegistry();
        if (resolvers.getProviderForScheme("dns") == null) {
            resolvers.register(new DnsNameResolverProvider());
        }
        LoadBalancerRegistry balancers = LoadBalancerRegistry.getDefaultRegistry();
        if (balancers.getProvider("pick_first") == null) {
            balancers.register(new PickFirstLoadBalancerProvider());
        }
    }
}
