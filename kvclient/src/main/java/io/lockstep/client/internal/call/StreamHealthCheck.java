package io.lockstep.client.internal.call;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Detects a frozen member for the streams at one endpoint. A stream alone can't tell a frozen member from a member with
 * nothing to report. HTTP/2 pings would need 20 s: gRPC sends at most one every 10 s, and servers drop connections that
 * ping much faster.
 *
 * <p>So after each second in which no stream has received anything, this class sends a health check, which needs
 * neither a user nor a leader. Any response counts. Nothing is sent while the endpoint has no streams.
 *
 * <p>A standby that has stopped following passes that check, but its streams get no changes. So in a client of several
 * sites, the streams also leave when the calls have moved to another endpoint, which belongs to the leading site.
 *
 * <p>The lock is shared by the event loop and the threads that open and close streams.
 */
public final class StreamHealthCheck {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_SECONDS = 3;

    /** Declared by hand, because the generated classes of the health service would be another dependency. */
    private static final MethodDescriptor<Empty, Empty> HEALTH_CHECK = MethodDescriptor.<Empty, Empty>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .build();

    private final EndpointBalancer balancer;
    private final EndpointChannel channel;
    private final Set<Runnable> streams = new HashSet<>();
    private boolean running;
    private boolean activitySeen;

    StreamHealthCheck(EndpointBalancer balancer, EndpointChannel channel) {
        this.balancer = balancer;
        this.channel = channel;
    }

    /**
     * Registers a stream.
     *
     * @param onSilence runs on the event loop if the stream should move to the endpoint in use
     */
    public synchronized void add(Runnable onSilence) {
        if (!balancer.leavesSilentMembers()) {
            return;
        }
        streams.add(onSilence);
        if (!running) {
            running = true;
            beatLater();
        }
    }

    public synchronized void remove(Runnable onSilence) {
        streams.remove(onSilence);
    }

    /**
     * Returns the options for a stream's call. They make every received byte a sign of life, because on a thin link the
     * response to a health check may wait behind a large message.
     */
    public CallOptions streamOptions() {
        return CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void inboundWireSize(long bytes) {
                        activitySeen();
                    }
                };
            }
        });
    }

    private synchronized void activitySeen() {
        activitySeen = true;
    }

    private void beatLater() {
        balancer.schedule(PERIOD_NANOS, this::beat);
    }

    private void beat() {
        if (balancer.usesLeadingSiteInsteadOf(channel)) {
            registered().forEach(Runnable::run);
        }
        if (!needsCheck()) {
            return;
        }
        send(channel).thenAccept(status -> {
            beatLater();
            abandoned(status).forEach(Runnable::run);
        });
    }

    /** Sends one health check. The future never fails. */
    static CompletableFuture<Status> send(EndpointChannel channel) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return LatencyProbe.status(
                () -> channel.channel().newCall(HEALTH_CHECK, options), new Metadata(), Empty.getDefaultInstance());
    }

    private synchronized List<Runnable> registered() {
        return List.copyOf(streams);
    }

    private synchronized boolean needsCheck() {
        running = !streams.isEmpty();
        if (running && activitySeen) {
            activitySeen = false;
            beatLater();
            return false;
        }
        return running;
    }

    private synchronized List<Runnable> abandoned(Status status) {
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED && !activitySeen ? registered() : List.of();
    }
}
