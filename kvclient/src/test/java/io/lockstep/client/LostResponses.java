package io.lockstep.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.TxnRequest;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A connection that loses the response to every second transaction that writes, after that has happened. It keeps copies of all
 * of them, which can arrive once more.
 */
final class LostResponses implements ClientInterceptor {
    final AtomicInteger lost = new AtomicInteger();

    /** Loses the other half too, and the responses to batches of numbered writes. */
    volatile boolean losesAll;

    private final AtomicInteger sent = new AtomicInteger();
    private final Queue<TxnRequest> copies = new ConcurrentLinkedQueue<>();

    /** What was sent so far arrives again. */
    void repeatAll(KvClient other) {
        for (TxnRequest copy = copies.poll(); copy != null; copy = copies.poll()) {
            other.raw().txn(copy).join();
        }
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        String name = method.getFullMethodName();
        boolean mayWrite = name.equals(KVGrpc.getTxnMethod().getFullMethodName()) || name.endsWith("/Batch");
        return mayWrite ? new Lossy<>(call) : call;
    }

    private final class Lossy<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private volatile boolean losing;

        Lossy(ClientCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(Q message) {
            if (!(message instanceof TxnRequest txn)) {
                losing = losesAll;
            } else if (RpcCaller.mayWrite(txn)) {
                copies.add(txn);
                losing = sent.incrementAndGet() % 2 == 1 || losesAll;
            }
            super.sendMessage(message);
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            super.start(
                    new SimpleForwardingClientCallListener<A>(listener) {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            if (losing) {
                                lost.incrementAndGet();
                            }
                            super.onClose(losing ? Status.UNAVAILABLE.withDescription("lost") : status, trailers);
                        }
                    },
                    headers);
        }
    }
}
