package io.lockstep.proto.host;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Looks up one host name for a channel, at its start and whenever a connection has failed. The fields belong to the
 * channel's synchronization context; the lookup blocks, and runs on the channel's offload executor.
 */
final class HostNameResolver extends NameResolver {
    static final class Factory extends NameResolver.Factory {
        private final String host;
        private final int port;

        Factory(String host, int port) {
            this.host = host;
            this.port = port;
        }

        @Override
        public NameResolver newNameResolver(URI target, Args channel) {
            return new HostNameResolver(host, port, channel);
        }

        @Override
        public String getDefaultScheme() {
            return "host";
        }
    }

    private final String host;
    private final int port;
    private final Args channel;
    private Listener2 listener;
    private boolean inFlight;
    private boolean ended;

    private HostNameResolver(String host, int port, Args channel) {
        this.host = host;
        this.port = port;
        this.channel = channel;
    }

    /**
     * Returns the host without the port. gRPC can't split a name with an underscore from its port, and would expect
     * both in the certificate.
     */
    @Override
    public String getServiceAuthority() {
        return host;
    }

    @Override
    public void start(Listener2 listener) {
        this.listener = listener;
        refresh();
    }

    @Override
    public void refresh() {
        if (inFlight || ended) {
            return;
        }
        inFlight = true;
        channel.getOffloadExecutor().execute(() -> {
            ResolutionResult result = ResolutionResult.newBuilder()
                    .setAddressesOrError(addresses())
                    .build();
            channel.getSynchronizationContext().execute(() -> report(result));
        });
    }

    private StatusOr<List<EquivalentAddressGroup>> addresses() {
        try {
            return StatusOr.fromValue(Stream.of(InetAddress.getAllByName(host))
                    .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                    .toList());
        } catch (UnknownHostException e) {
            return StatusOr.fromStatus(Status.UNAVAILABLE
                    .withDescription("Unable to resolve host " + host)
                    .withCause(e));
        }
    }

    private void report(ResolutionResult result) {
        inFlight = false;
        if (!ended) {
            // After a failure, the channel requests a new lookup by itself.
            Status unused = listener.onResult2(result);
        }
    }

    @Override
    public void shutdown() {
        ended = true;
    }
}
