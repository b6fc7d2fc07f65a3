package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.internal.call.CallAttempt;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.metadata.ResponseMetadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A member that fails as it is told: each failure is taken off the list for one call, and then it answers well. */
final class FakeMember implements AutoCloseable {
    /** What happens to a call: whether the write is done, and what is answered; no status: nothing, ever. */
    record Fault(boolean applied, @Nullable Status response) {
        static Fault before(Status status) {
            return new Fault(false, status);
        }

        static Fault afterApplying(Status status) {
            return new Fault(true, status);
        }

        static Fault silenceAfterApplying() {
            return new Fault(true, null);
        }
    }

    final AtomicInteger calls = new AtomicInteger();
    final AtomicInteger applied = new AtomicInteger();
    /** The reads that are not probes. A probe counts a single key. */
    final AtomicInteger reads = new AtomicInteger();

    final AtomicInteger probes = new AtomicInteger();
    final List<ByteString> probedKeys = new CopyOnWriteArrayList<>();
    /** Bytes of each put, in the order in which they came. */
    final List<Integer> putBytes = new CopyOnWriteArrayList<>();

    private final AtomicInteger underWay = new AtomicInteger();
    final AtomicInteger highestConcurrency = new AtomicInteger();

    /** Of each call, whether it was to be refused by a member without a leader. */
    final List<Boolean> insisted = new CopyOnWriteArrayList<>();

    /** Calls that wait for a leader. Locked, like the faults. */
    private final Deque<Runnable> held = new ArrayDeque<>();

    private volatile boolean leaderless;

    /** Writes that it has refused as the member of a standby. */
    final AtomicInteger refused = new AtomicInteger();

    /** What it answers to writes as the member of a standby; null: its site leads. */
    private volatile @Nullable String refusal;

    volatile long delayMillis;
    volatile PutResponse putResponse = PutResponse.getDefaultInstance();
    volatile ResponseHeader header = ResponseHeader.getDefaultInstance();
    private final ScheduledExecutorService late = Executors.newSingleThreadScheduledExecutor();
    private static final ByteString PROBED = ByteString.copyFrom(new byte[1]);
    private final Deque<Fault> faults = new ArrayDeque<>();
    private final Server server;

    FakeMember() {
        this(0);
    }

    FakeMember(int port) {
        try {
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                    // One connection's calls come in the order in which they were sent; nothing here waits.
                    .directExecutor()
                    .addService(service())
                    .intercept(new Admission())
                    .build()
                    .start();
        } catch (IOException noPort) {
            throw new IllegalStateException(noPort);
        }
    }

    synchronized void next(Fault... faults) {
        this.faults.addAll(List.of(faults));
    }

    private synchronized @Nullable Fault take() {
        return faults.poll();
    }

    /** From now on it holds calls, or refuses them at once if they insist on a leader. */
    void loseLeader() {
        leaderless = true;
    }

    /** Answers what it has held. */
    synchronized void findLeader() {
        leaderless = false;
        held.forEach(Runnable::run);
        held.clear();
    }

    /** From now on its site follows the one with these endpoints: it refuses writes, and says so in reads. */
    void follow(String... endpoints) {
        refusal = KvError.SITE_FOLLOWS.text() + ": http://" + String.join(", http://", endpoints);
        header = header.toBuilder().setStandby(true).build();
    }

    void lead() {
        refusal = null;
        header = header.toBuilder().setStandby(false).build();
    }

    synchronized int held() {
        return held.size();
    }

    private synchronized boolean holds(Runnable response) {
        return leaderless && held.add(response);
    }

    private final class Admission implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            boolean insists = "true".equals(headers.get(CallAttempt.HAS_LEADER));
            insisted.add(insists);
            if (!insists || !leaderless) {
                return next.startCall(withServedTrailer(call), headers);
            }
            call.close(Status.UNAVAILABLE.withDescription("etcdserver: no leader"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }

    /** Without this trailer, the client would take the responses for those of a proxy's cache. */
    private static <Q, A> ServerCall<Q, A> withServedTrailer(ServerCall<Q, A> call) {
        return new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                trailers.put(Metadata.Key.of(ResponseMetadata.SERVED, Metadata.ASCII_STRING_MARSHALLER), "stale");
                super.close(status, trailers);
            }
        };
    }

    KVGrpc.KVImplBase service() {
        return new Kv();
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
        late.shutdownNow();
        try {
            server.awaitTermination();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Kv extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
            RangeResponse good = RangeResponse.newBuilder()
                    .setHeader(header.toBuilder().setRevision(Math.max(header.getRevision(), request.getMinRevision())))
                    .setCount(1)
                    .build();
            if (request.getKey().equals(PROBED)
                    || (request.getCountOnly()
                            && request.getSerializable()
                            && request.getRangeEnd().isEmpty())) {
                probedKeys.add(request.getKey());
                probes.incrementAndGet();
                late.schedule(() -> answerWell(observer, good), delayMillis, TimeUnit.MILLISECONDS);
                return;
            }
            reads.incrementAndGet();
            answer(false, observer, good);
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> observer) {
            putBytes.add(request.getValue().size());
            answer(true, observer, putResponse);
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
            answer(RpcCaller.mayWrite(request), observer, TxnResponse.getDefaultInstance());
        }

        private <A> void answerWell(StreamObserver<A> observer, A good) {
            observer.onNext(good);
            observer.onCompleted();
        }

        private <A> void answer(boolean write, StreamObserver<A> observer, A good) {
            calls.incrementAndGet();
            String text = refusal;
            if (write && text != null) {
                refused.incrementAndGet();
                observer.onError(Status.UNAVAILABLE.withDescription(text).asRuntimeException());
                return;
            }
            Fault fault = take();
            if (write && (fault == null || fault.applied())) {
                applied.incrementAndGet();
            }
            if (fault == null && holds(() -> answerWell(observer, good))) {
                return;
            }
            if (fault == null) {
                highestConcurrency.accumulateAndGet(underWay.incrementAndGet(), Math::max);
                late.schedule(
                        () -> {
                            underWay.decrementAndGet();
                            answerWell(observer, good);
                        },
                        delayMillis,
                        TimeUnit.MILLISECONDS);
            } else if (fault.response() != null) {
                observer.onError(fault.response().asRuntimeException());
            }
        }
    }
}
