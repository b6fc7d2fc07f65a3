package io.lockstep.node.rpc.kv;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.JsonPaths.json;

import io.grpc.Status;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.Rpc;
import io.lockstep.node.rpc.RpcMetrics;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.watch.WatchHub;
import io.lockstep.node.watch.WatchOutlet;
import io.lockstep.node.watch.WatchStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Watches: many on one stream. */
public final class WatchService {
    /** Requests of one stream that may wait for the watch thread. */
    private static final int MAX_OPEN_REQUESTS = 64;

    private final WatchHub hub;
    private final Headers headers;
    private final Authorization authorization;

    public WatchService(WatchHub hub, Headers headers, Authorization authorization) {
        this.hub = hub;
        this.authorization = authorization;
        this.headers = headers;
    }

    public List<Rpc> rpcs() {
        return List.of(
                new StreamRpc<>(WatchGrpc.getWatchMethod(), KEYS, json("watch"), MAX_OPEN_REQUESTS, Session::new));
    }

    private final class Session implements StreamListener<WatchRequest>, WatchOutlet {
        private final StreamCall<WatchResponse> call;
        private final WatchStream stream;

        /** Set by the event loop before it creates a watch, read by the watch thread. */
        private volatile boolean withTimeline;

        Session(StreamCall<WatchResponse> call) {
            this.call = call;
            this.stream = hub.open(this);
            call.whenOver(stream::close);
        }

        @Override
        public CompletableFuture<?> onRequest(WatchRequest request) {
            return switch (request.getRequestUnionCase()) {
                case CREATE_REQUEST -> create(request.getCreateRequest());
                case CANCEL_REQUEST -> stream.cancel(request.getCancelRequest().getWatchId());
                case PROGRESS_REQUEST -> stream.progress();
                // As etcd: a request of a later version must not end what else the stream does.
                case REQUESTUNION_NOT_SET -> StreamRpc.TAKEN;
            };
        }

        /** One watch that is refused ends neither the stream nor the others on it. */
        private CompletableFuture<?> create(WatchCreateRequest request) {
            try {
                authorization.watch(call.opened(), request);
            } catch (KvException.Rejected refused) {
                Status status = ErrorMapping.of(refused.error());
                // As clients of etcd print an error, code included.
                return stream.refuse("rpc error: code = " + RpcMetrics.codeName(status.getCode()) + " desc = "
                        + status.getDescription());
            }
            if (request.getWithTimeline()) {
                withTimeline = true;
            }
            return stream.create(request);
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
        public void send(WatchResponse.Builder answer, long revision) {
            if (withTimeline) {
                answer.setTimeline(headers.timeline());
            }
            call.send(answer.setHeader(headers.at(revision)).build());
        }

        @Override
        public void fail(Throwable failure) {
            call.fail(failure);
        }
    }
}
