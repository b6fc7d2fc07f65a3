package io.lockstep.node.embedded;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** Makes a node look like a plain etcd with quirks: it passes on reads and watches, and shows each request to the test. */
final class EtcdLikeProxy implements AutoCloseable {
    private final Channel node;
    private final Consumer<Object> before;
    private final Server server;

    /** @param before gets each request, or the method of a watch, and may refuse it by throwing a status */
    EtcdLikeProxy(Channel node, Consumer<Object> before) throws IOException {
        this.node = node;
        this.before = before;
        this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Keys())
                .addService(new Watches())
                .build()
                .start();
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getPort();
    }

    private <Q, A> void pass(MethodDescriptor<Q, A> method, Q request, StreamObserver<A> response) {
        try {
            before.accept(request);
            response.onNext(ClientCalls.blockingUnaryCall(node, method, CallOptions.DEFAULT, request));
            response.onCompleted();
        } catch (StatusRuntimeException refused) {
            response.onError(refused);
        }
    }

    private final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
            pass(KVGrpc.getRangeMethod(), request, response);
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> response) {
            pass(KVGrpc.getTxnMethod(), request, response);
        }
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            before.accept(WatchGrpc.getWatchMethod());
            return WatchGrpc.newStub(node).watch(responses);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
