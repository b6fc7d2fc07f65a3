package io.lockstep.bench.load;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/** Resolves a gRPC target that lists several endpoints. DNS cannot do that, because their ports differ. */
final class EndpointListResolver extends NameResolverProvider {
    private static final String SCHEME = "endpoints";

    static {
        NameResolverRegistry.getDefaultRegistry().register(new EndpointListResolver());
    }

    static String target(List<String> endpoints) {
        return SCHEME + ":///" + String.join(",", endpoints);
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return 5;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        List<EquivalentAddressGroup> addresses = Stream.of(
                        target.getPath().substring(1).split(",", -1))
                .map(endpoint -> endpoint.split(":", 2))
                .map(parts -> new EquivalentAddressGroup(new InetSocketAddress(parts[0], Integer.parseInt(parts[1]))))
                .toList();
        return new NameResolver() {
            @Override
            public void start(Listener2 listener) {
                listener.onResult2(ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(addresses))
                        .build());
            }

            @Override
            public String getServiceAuthority() {
                return "localhost";
            }

            @Override
            public void shutdown() {
                // This resolver holds no resources.
            }
        };
    }
}
