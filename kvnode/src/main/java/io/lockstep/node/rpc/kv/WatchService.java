package io.lockstep.node.rpc.kv;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.JsonPaths.json;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.metrics.RpcMetrics;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.watch.ResponseBacklog;
import io.lockstep.node.serve.watch.SharedEvents;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.serve.watch.WatchResponseSink;
import io.lockstep.node.serve.watch.WatchStream;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves etcd's Watch service. One stream carries many watches. */
public final class WatchService {
    /** How many requests of one stream may wait for the watch thread. */
    private static final int MAX_OPEN_REQUESTS = 64;

    /** The memory of a watch without its keys. */
    private static final int WATCH_BYTES = 512;

    private final WatchHub hub;
    private final Budget watchBytes;
    private final AdmissionControl admission;
    private final ResponseHeaderFactory headers;
    private final Authorization authorization;

    public WatchService(
            NodeServices node, RpcLimits limits, ResponseHeaderFactory headers, Authorization authorization) {
        this.hub = node.watches();
        this.admission = node.admission();
        this.watchBytes = node.admission()
                .newBudget("watches", BudgetLimits.withoutQueue(limits.streams().maxWatchBytes()));
        this.authorization = authorization;
        this.headers = headers;
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new StreamRpc<>(WatchGrpc.getWatchMethod(), KEYS, json("watch"), MAX_OPEN_REQUESTS, Session::new));
    }

    private final class Session implements StreamListener<WatchRequest>, WatchResponseSink {
        private final StreamCall<WatchResponse> call;
        private final WatchStream stream;
        private final Object connection;

        /** The caller of the running watches, which outlast its token. Each new watch needs a valid token. */
        private final RpcCall caller;

        /** Set by the thread that creates a watch, read by the watch thread. */
        private volatile boolean withTimeline;

        /** Completes once the latest request has been passed to the watch thread. Used only by the event loop. */
        private CompletableFuture<?> previous = StreamRpc.DONE;

        Session(StreamCall<WatchResponse> call) {
            this.call = call;
            this.connection = call.opened().clientId().connection();
            this.caller = call.beginRequest();
            caller.keepLogin();
            this.stream = hub.open(this);
            call.whenOver(stream::close);
        }

        @Override
        public CompletableFuture<?> onRequest(WatchRequest request) {
            CompletableFuture<Void> permitted = request.hasCreateRequest()
                    ? authorization.watch(call.beginRequest(), request.getCreateRequest())
                    : StreamRpc.DONE;
            // A check may wait for this member to catch up. Later requests must not overtake it, because clients match
            // the responses by their order.
            CompletableFuture<CompletableFuture<?>> passedOn = previous.thenCompose(earlier -> permitted)
                    .handle((granted, failure) -> failure == null ? serve(request) : refuse(failure));
            previous = passedOn;
            return passedOn.thenCompose(served -> served);
        }

        private CompletableFuture<?> serve(WatchRequest request) {
            return switch (request.getRequestUnionCase()) {
                case CREATE_REQUEST -> create(request.getCreateRequest());
                case CANCEL_REQUEST -> stream.cancel(request.getCancelRequest().getWatchId());
                case PROGRESS_REQUEST -> stream.progress();
                // As in etcd, an unknown request from a newer client is ignored, so that the stream's watches continue.
                case REQUESTUNION_NOT_SET -> StreamRpc.DONE;
            };
        }

        /** Creates a watch. If it is rejected, the stream and its other watches continue. */
        private CompletableFuture<?> create(WatchCreateRequest request) {
            ClientId client = call.opened().clientId();
            Budget.Permit memory = watchBytes.tryAcquire(client, (long) WATCH_BYTES + request.getSerializedSize());
            if (memory == null) {
                return refuse(watchBytes.refuse(client));
            }
            if (request.getWithTimeline()) {
                withTimeline = true;
            }
            return stream.create(request, memory::release);
        }

        private CompletableFuture<?> refuse(Throwable reason) {
            return stream.refuse(report(reason));
        }

        /** Returns the reason in the form in which etcd's clients print a gRPC error, including its code. */
        private String report(Throwable reason) {
            Status status =
                    ErrorMapping.toStatus(reason, WatchGrpc.getWatchMethod().getFullMethodName());
            call.reportError(status);
            return "rpc error: code = " + RpcMetrics.codeName(status.getCode()) + " desc = " + status.getDescription();
        }

        /** A lost permission ends only this watch. If the caller itself is no longer known, the whole stream ends. */
        @Override
        public Optional<String> denial(ByteString key, ByteString rangeEnd, ReadView view) {
            try {
                authorization.read(caller, view, key, rangeEnd);
                return Optional.empty();
            } catch (KvException.Rejected denied) {
                if (denied.error() == KvError.PERMISSION_DENIED) {
                    return Optional.of(report(denied));
                }
                call.close(ErrorMapping.logInAgain(denied.error()));
                return Optional.of(denied.error().text());
            }
        }

        @Override
        public void onReady() {
            stream.onReady();
        }

        @Override
        public void onEnd() {
            stream.close();
        }

        @Override
        public boolean isReady() {
            return call.isReady();
        }

        @Override
        public void send(WatchResponse.Builder response, long revision) {
            call.send(withHeader(response, revision));
        }

        @Override
        public void send(WatchResponse.Builder response, long revision, SharedEvents events) {
            if (backlog() == null) {
                WatchResponseSink.super.send(response, revision, events);
            } else {
                call.send(withHeader(response, revision), events.encoded());
            }
        }

        @Override
        public @Nullable ResponseBacklog backlog() {
            return call.backlog();
        }

        @Override
        public Object connection() {
            return connection;
        }

        private WatchResponse withHeader(WatchResponse.Builder response, long revision) {
            if (withTimeline) {
                headers.addTimeline(response);
            }
            return response.setHeader(headers.at(revision)).build();
        }

        @Override
        public void onStalled() {
            admission.reportDrop(DropReason.UNREAD_EVENTS, connection);
        }

        @Override
        public void fail(Throwable failure) {
            call.fail(failure);
        }
    }
}
