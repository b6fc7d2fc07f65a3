package io.lockstep.client.internal.call;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tells the streams at one endpoint when its member is frozen, which they can't tell from having nothing to report. HTTP/2 pings take
 * 20 s to show that: grpc sends one every 10 s at most, and servers drop connections that ping much faster.
 *
 * <p>So after each second in which no stream has received anything, this sends a health check, which needs neither a user nor a leader.
 * Any answer will do. It costs nothing while the endpoint has no streams.
 *
 * <p>Locked between the event loop and the threads that open and close streams.
 */
public final class Heartbeat {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_SECONDS = 3;

    /** Declared here, because its generated classes would be another dependency. */
    private static final MethodDescriptor<Empty, Empty> HEALTH_CHECK = MethodDescriptor.<Empty, Empty>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .setRequestMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .build();

    private final Channels channels;
    private final Slot slot;
    private final Set<Runnable> streams = new HashSet<>();
    private boolean running;
    private boolean heard;

    Heartbeat(Channels channels, Slot slot) {
        this.channels = channels;
        this.slot = slot;
    }

    /** @param onSilence runs on the event loop if the member does not answer */
    public synchronized void add(Runnable onSilence) {
        if (!channels.leavesSilentMembers()) {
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

    /** A stream has received something. */
    public synchronized void heard() {
        heard = true;
    }

    private void beatLater() {
        var unused = channels.later(PERIOD_NANOS, this::beat);
    }

    private void beat() {
        if (!needsCheck()) {
            return;
        }
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        var unused = Probe.status(
                        () -> slot.channel().newCall(HEALTH_CHECK, options), new Metadata(), Empty.getDefaultInstance())
                .thenAccept(status -> {
                    beatLater();
                    abandoned(status).forEach(Runnable::run);
                });
    }

    private synchronized boolean needsCheck() {
        running = !streams.isEmpty();
        if (running && heard) {
            heard = false;
            beatLater();
            return false;
        }
        return running;
    }

    private synchronized List<Runnable> abandoned(Status status) {
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED && !heard ? List.copyOf(streams) : List.of();
    }
}
