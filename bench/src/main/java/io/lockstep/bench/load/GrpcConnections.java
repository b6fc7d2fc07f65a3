package io.lockstep.bench.load;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.harness.process.Wait;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC connections of a load, spread evenly over the endpoints, with their own event loops. A completion runs on
 * the event loop of its connection, so the next call on that connection needs no other thread.
 */
public final class GrpcConnections extends LoadClient {
    /** One loop handles about 50,000 small calls a second. More threads would only take CPU time from the servers. */
    private static final int EVENT_LOOPS = 2;

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final Metadata.Key<String> GRPC_TIMEOUT =
            Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);
    private static final long CLOSE_TIMEOUT_SECONDS = 10;
    private static final long LEADER_POLL_MILLIS = 100;

    private final EventLoopGroup eventLoops;
    private final List<ManagedChannel> channels = new ArrayList<>();

    private final Dialer dialer;
    private final String timeout;

    /** Set before the first call; null if only the server enforces the timeout. */
    private @Nullable Duration deadlineAfter;

    public GrpcConnections(LoadSpec.Target target) {
        this(target, CALL_TIMEOUT);
    }

    /**
     * @param callTimeout sent to the server with each call, but not enforced here: client-side timers and their error
     *     messages would take CPU time from the servers
     */
    public GrpcConnections(LoadSpec.Target target, Duration callTimeout) {
        // gRPC's retries are off, because preparing for them costs time in every call.
        this(targets(target), target, callTimeout, NettyChannelBuilder::disableRetry);
    }

    private GrpcConnections(
            List<String> targets,
            LoadSpec.Target servers,
            Duration callTimeout,
            Consumer<NettyChannelBuilder> options) {
        timeout = callTimeout.toMillis() + "m";
        boolean epoll = Epoll.isAvailable();
        IoHandlerFactory io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        Class<? extends SocketChannel> channelType = epoll ? EpollSocketChannel.class : NioSocketChannel.class;
        eventLoops = new MultiThreadIoEventLoopGroup(EVENT_LOOPS, new DefaultThreadFactory("bench-io", true), io);
        SslContext tls = servers.tls();
        dialer = new Dialer(eventLoops.next(), servers.endpoints(), tls);
        for (String target : targets) {
            NettyChannelBuilder channel = NettyChannelBuilder.forTarget(target)
                    .usePlaintext()
                    .eventLoopGroup(eventLoops)
                    .channelType(channelType)
                    .directExecutor()
                    .maxInboundMessageSize(Integer.MAX_VALUE);
            if (tls != null) {
                channel.useTransportSecurity().sslContext(tls);
            }
            options.accept(channel);
            channels.add(channel.build());
        }
    }

    /** Returns the gRPC target of each connection, taking the endpoints in turn. */
    private static List<String> targets(LoadSpec.Target target) {
        List<String> targets = new ArrayList<>();
        for (int i = 0; i < target.connections(); i++) {
            targets.add(
                    "dns:///" + target.endpoints().get(i % target.endpoints().size()));
        }
        return targets;
    }

    /** Connects as applications do: a call is cancelled at its deadline, even if it still waits in this process. */
    public static GrpcConnections withDeadlines(LoadSpec.Target target, Duration callTimeout) {
        GrpcConnections connections = new GrpcConnections(target, callTimeout);
        connections.deadlineAfter = callTimeout;
        return connections;
    }

    /** Connects as etcd's client does: one connection to each member, and round robin over the members that are up. */
    public static GrpcConnections toMembersThatAreUp(List<String> endpoints, @Nullable SslContext tls) {
        return new GrpcConnections(
                List.of(EndpointListResolver.target(endpoints)),
                new LoadSpec.Target(endpoints, 1, tls),
                CALL_TIMEOUT,
                channel -> channel.defaultLoadBalancingPolicy("round_robin"));
    }

    /** Returns a connection for calls outside a load. {@code turn} is taken modulo the number of connections. */
    public Channel channel(int turn) {
        return channels.get(Math.floorMod(turn, channels.size()));
    }

    public List<Channel> channels() {
        return List.copyOf(channels);
    }

    @Override
    int connections() {
        return channels.size();
    }

    @Override
    void start(int connection, Operation operation, Completion completion) {
        if (operation instanceof Operation.Put put) {
            start(connection, KVGrpc.getPutMethod(), put.request(), completion);
        } else if (operation instanceof Operation.Puts puts) {
            start(connection, KVGrpc.getTxnMethod(), puts.request(), completion);
        } else if (operation instanceof Operation.Range range) {
            start(connection, KVGrpc.getRangeMethod(), range.request(), completion);
        } else if (operation instanceof Operation.Connect connect) {
            dialer.callOnce(connection, connect, completion);
        } else if (operation instanceof Operation.Cas cas) {
            start(connection, KVGrpc.getTxnMethod(), cas.request(), completion);
        }
    }

    private <Q extends Message, A extends Message> void start(
            int connection, MethodDescriptor<Q, A> method, Q request, Completion completion) {
        Metadata headers = new Metadata();
        headers.put(GRPC_TIMEOUT, timeout);
        CallOptions options =
                deadlineAfter == null ? CallOptions.DEFAULT : CallOptions.DEFAULT.withDeadlineAfter(deadlineAfter);
        send(channels.get(connection).newCall(method, options), headers, request, completion);
    }

    /** Starts a put outside a load. Unlike the calls of a load, it fails at the timeout even if the server hangs. */
    public static void put(Channel channel, PutRequest request, Duration timeout, Completion completion) {
        send(
                channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT.withDeadlineAfter(timeout)),
                new Metadata(),
                request,
                completion);
    }

    /** Starts any call that has one request and one response. */
    public static <Q, A extends Message> void send(
            ClientCall<Q, A> call, Metadata headers, Q request, Completion completion) {
        call.start(new Unary<>(completion), headers);
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
    }

    private static final class Unary<A extends Message> extends ClientCall.Listener<A> {
        private final Completion completion;
        private @Nullable A response;

        Unary(Completion completion) {
            this.completion = completion;
        }

        @Override
        public void onMessage(A message) {
            response = message;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            completion.done(response, status);
        }
    }

    /** Returns the index of a connection to the leader, after waiting for one. */
    public int awaitLeader() {
        return Wait.poll(
                        CALL_TIMEOUT,
                        LEADER_POLL_MILLIS,
                        () -> IntStream.range(0, channels.size())
                                .filter(this::leads)
                                .findAny(),
                        OptionalInt::isPresent)
                .orElseThrow(() -> new LoadFailedException("no member says that it leads"));
    }

    private boolean leads(int connection) {
        StatusResponse status = MaintenanceGrpc.newBlockingStub(channel(connection))
                .withDeadlineAfter(CALL_TIMEOUT)
                .status(StatusRequest.getDefaultInstance());
        return status.getLeader() == status.getHeader().getMemberId();
    }

    /** Compacts all history, and waits until one member has removed it. */
    public void compactAll() {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel(0)).withDeadlineAfter(5, TimeUnit.MINUTES);
        try {
            long revision = kv.range(RangeRequest.newBuilder()
                            .setKey(LoadSpec.KeySpec.key(0))
                            .build())
                    .getHeader()
                    .getRevision();
            kv.compact(CompactionRequest.newBuilder()
                    .setRevision(revision)
                    .setPhysical(true)
                    .build());
        } catch (StatusRuntimeException e) {
            // After a load that only reads, the revision is compacted already.
            if (e.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
                throw new LoadFailedException("the compaction after a load has failed: " + e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        for (ManagedChannel channel : channels) {
            channel.shutdownNow();
        }
        try {
            for (ManagedChannel channel : channels) {
                channel.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
            eventLoops
                    .shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .await(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
