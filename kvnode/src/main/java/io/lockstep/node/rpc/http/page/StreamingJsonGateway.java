package io.lockstep.node.rpc.http.page;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMetrics;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.intake.AdmissionComponents;
import io.lockstep.node.rpc.intake.OpenStreamTracker;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Serves one streaming method as JSON. The body holds consecutive request objects, and each answer is one line. */
public final class StreamingJsonGateway<Q extends Message, R extends Message> {
    private final StreamRpc<Q, R> rpc;
    private final Message requestPrototype;
    private final AdmissionComponents components;
    private final RpcMetrics.ForMethod metrics;
    private final OpenStreamTracker openStreams;
    private final boolean strictJson;

    StreamingJsonGateway(
            StreamRpc<Q, R> rpc, MethodDescriptor<?, ?> generated, AdmissionComponents components, boolean strictJson) {
        this.strictJson = strictJson;
        this.rpc = rpc;
        this.requestPrototype = GatewayJson.prototype(generated.getRequestMarshaller());
        this.components = components;
        this.metrics = components.metrics().of(rpc.method());
        this.openStreams = components.openStreams();
    }

    /** An open stream, with the listener that handles its events. */
    public record Open<Q>(StreamCall<?> call, StreamListener<Q> listener) {}

    /**
     * Opens a stream.
     *
     * @param outlet receives the answers, or the error if the stream is rejected
     * @return null if the stream is rejected
     */
    public @Nullable Open<Q> open(StreamCall.Outlet<R> outlet, HttpHeaders headers, @Nullable SocketAddress client) {
        metrics.begun();
        RpcCall opened = RpcCall.beginStream();
        opened.setClient(client);
        boolean needsLeader;
        try {
            Metadata metadata = GatewayJson.metadata(headers);
            components.admission().open(rpc.method().getFullMethodName(), metadata, opened);
            needsLeader = components.admission().needsLeader(metadata);
        } catch (RuntimeException e) {
            refuse(outlet, e);
            return null;
        }
        StreamCall<R> call = new StreamCall<>(outlet, rpc, metrics, opened, needsLeader, components.limitNanos());
        // Over HTTP, the first request has already arrived when the stream opens.
        call.asked();
        if (!openStreams.begin(call)) {
            refuse(outlet, new KvException.Failed(KvError.TOO_MANY_REQUESTS));
            return null;
        }
        try {
            return new Open<>(call, rpc.handler().open(call));
        } catch (RuntimeException e) {
            openStreams.end(call);
            call.fail(e);
            return null;
        }
    }

    private void refuse(StreamCall.Outlet<R> outlet, RuntimeException failure) {
        Status status = GatewayJson.status(failure, rpc.method().getFullMethodName());
        metrics.ended(status);
        outlet.close(status);
    }

    public void end(StreamCall<?> call) {
        openStreams.end(call);
    }

    public Q parse(ByteString json) {
        return GatewayJson.parse(json, requestPrototype, components.limits().maxMessageBytes());
    }

    public OpenStreamTracker openStreams() {
        return openStreams;
    }

    public int maxOpenRequests() {
        return rpc.takesOneRequest() ? 1 : rpc.maxOpenRequests();
    }

    public boolean isStrictJson() {
        return strictJson;
    }

    public boolean takesOneRequest() {
        return rpc.takesOneRequest();
    }
}
