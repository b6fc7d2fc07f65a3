package io.lockstep.node.rpc.port;

import io.grpc.Channel;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.NettyServerBuilder;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.base.loops.SocketBufferBudget;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.NodeStatus;
import io.lockstep.node.rpc.ResponseMemory;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.RpcMetrics;
import io.lockstep.node.rpc.SecurityLog;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.admin.HealthService;
import io.lockstep.node.rpc.http.HttpServerHandlers;
import io.lockstep.node.rpc.intake.AdmissionComponents;
import io.lockstep.node.rpc.intake.CallAdmissionChecks;
import io.lockstep.node.rpc.intake.NodeStatusMetrics;
import io.lockstep.node.rpc.intake.OpenCallLimiter;
import io.lockstep.node.rpc.intake.OpenStreamTracker;
import io.lockstep.node.rpc.intake.ReadPool;
import io.lockstep.node.rpc.port.ClientPortConfig.Address;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.ssl.ApplicationProtocolNames;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server for clients. It starts once the node can answer, and must be closed before the parts that it uses. */
public final class ClientPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientPort.class);

    /**
     * A connection that resets more calls than this within the window is closed, because it would monopolise its event
     * loop. An honest client with this many timeouts only has to reconnect.
     */
    private static final int MAX_RESETS = 20_000;

    private static final int RESET_WINDOW_SECONDS = 10;
    private static final long STREAM_TICK_MILLIS = 100;
    private static final long CLOSE_TIMEOUT_MILLIS = 2_000;

    private final ClientPortConfig config;
    private final NodeStatus status;
    private final ReadPool readPool;
    private final HttpServerHandlers http;
    private final HealthService health;
    private final SecurityLog securityLog;
    private final AdmissionControl admission;
    private final EventLoops loops;
    private final Future<?> ticks;
    private final GrpcServiceBinder services;
    private final List<Server> servers = new ArrayList<>();
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private final InProcessPort inProcess;
    private final OpenStreamTracker openStreams;
    private final ResponseMemory memory;
    private final IncompleteFrameLimit incompleteFrames;
    private final SocketBufferBudget socketBuffers;

    private ClientPort(
            ClientPortConfig config, EventLoops loops, NodeServices node, UnaryOperator<RpcMethodTable> exchanged) {
        this.config = config;
        this.loops = loops;
        status = node.status();
        securityLog = node.securityLog();
        admission = node.admission();
        incompleteFrames =
                new IncompleteFrameLimit(MemoryPlan.ofThisProcess().directBytes(), System::nanoTime, admission);
        socketBuffers = new SocketBufferBudget(MemoryPlan.ofThisProcess(), admission);
        readPool = new ReadPool(config.limits());
        memory = new ResponseMemory(node, config.limits());
        OpenCallLimiter openCalls =
                new OpenCallLimiter(config.limits().calls().maxOpen(), node.admission(), new Authorization(node)::user);
        health = new HealthService(node.status(), node.memberId());
        RpcMethodTable table = exchanged.apply(ClientServicesFactory.table(node, config.limits(), readPool, health));
        openStreams = new OpenStreamTracker(node, config.limits(), new Authorization(node)::user);
        NodeStatusMetrics.register(node, openCalls, openStreams, memory);
        AdmissionComponents components = new AdmissionComponents(
                new CallAdmissionChecks(
                        node.status(), node.members(), node.clusterId(), openStreams::isElectionOverdue),
                new RpcMetrics(node.metrics()),
                openCalls,
                openStreams,
                memory,
                config.limits());
        services = new GrpcServiceBinder(table, components);
        http = new HttpServerHandlers(node, table, components, config.http(), config.access(), readPool);
        inProcess = new InProcessPort(services.definitions(), loops.any());
        ticks = loops.any()
                .scheduleWithFixedDelay(
                        DaemonThreads.loggingFailure(LOG, "a tick of the client port failed", this::onTick),
                        STREAM_TICK_MILLIS,
                        STREAM_TICK_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    /**
     * Starts the port and binds every address.
     *
     * @param loops serve the connections; must be closed after the port
     * @throws IOException with a one-line message that names the address that can't be bound, and the reason
     */
    public static ClientPort start(ClientPortConfig config, EventLoops loops, NodeServices node) throws IOException {
        return start(config, loops, node, UnaryOperator.identity());
    }

    /** @param exchanged lets tests of the transports replace the services */
    static ClientPort start(
            ClientPortConfig config, EventLoops loops, NodeServices node, UnaryOperator<RpcMethodTable> exchanged)
            throws IOException {
        GrpcProtocolNegotiation.requireKnownGrpc();
        ClientPort port = new ClientPort(config, loops, node, exchanged);
        try {
            port.bind();
        } catch (IOException | RuntimeException e) {
            port.close();
            throw e;
        }
        return port;
    }

    private void bind() throws IOException {
        inProcess.start();
        TlsHandshakeQueue handshakes = new TlsHandshakeQueue(
                config.http().firstBytesTimeout(), new TlsHandshakeFailureLog(LOG::warn, System.nanoTime()));
        for (Address address : config.listen()) {
            Server server = bind(address.socket(), address.tls() ? secured(address, handshakes) : plain(address));
            servers.add(server);
            if (address.grpc() && server.getListenSockets().get(0) instanceof InetSocketAddress bound) {
                addresses.add(bound);
            }
        }
    }

    private ServerCredentials plain(Address address) {
        return GrpcProtocolNegotiation.credentials(false, grpc -> sniffer(address, grpc, status.isCatchingUp()));
    }

    private ServerCredentials secured(Address address, TlsHandshakeQueue handshakes) throws IOException {
        // Prefer HTTP/2: a proxy that offers both protocols sends gRPC and plain requests over the one that is chosen.
        String[] protocols = address.grpc()
                ? new String[] {ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1}
                : new String[] {ApplicationProtocolNames.HTTP_1_1};
        PortTlsContexts usual = tlsContexts(protocols);
        // Probes offer both protocols too, and HTTP/2 is refused while the member is catching up.
        PortTlsContexts forProbes = address.grpc() && status.isCatchingUp()
                ? tlsContexts(ApplicationProtocolNames.HTTP_1_1, ApplicationProtocolNames.HTTP_2)
                : usual;
        return GrpcProtocolNegotiation.credentials(true, grpc -> {
            boolean probesOnly = status.isCatchingUp();
            return new TlsConnectionInitializer(
                    probesOnly ? forProbes : usual,
                    sniffer(address, grpc, probesOnly),
                    address.alsoPlain(),
                    handshakes,
                    admission.connectingClients(),
                    incompleteFrames);
        });
    }

    private PortTlsContexts tlsContexts(String... protocols) throws IOException {
        ClientTls given = config.tls().orElseThrow();
        return new PortTlsContexts("client port", given.files(), given.rules(), protocols);
    }

    private void onTick() {
        onTick(System.nanoTime());
    }

    void onTick(long nowNanos) {
        openStreams.onTick(nowNanos);
        services.onTick(nowNanos);
        memory.onTick(nowNanos);
        incompleteFrames.onTick();
        http.onTick();
        health.onTick();
        securityLog.onTick(nowNanos);
    }

    private ProtocolSniffer sniffer(Address address, GrpcHttp2ConnectionHandler grpc, boolean probesOnly) {
        Consumer<ChannelHandlerContext> http1 = ctx -> {
            GrpcProtocolNegotiation.leaveGrpc(ctx.pipeline());
            http.serveHttp1(ctx.pipeline(), address.paths(), probesOnly);
        };
        Consumer<ChannelHandlerContext> http2 = ctx -> {
            reportProtocolErrors(grpc.connection(), ctx.channel().remoteAddress());
            http.serveHttp2(ctx.channel(), grpc, address.paths());
            limitStreams(ctx, grpc);
            incompleteFrames.install(ctx.channel(), grpc);
            GrpcProtocolNegotiation.becomeGrpc(ctx, grpc, services.direct());
        };
        // gRPC clients send calls to every member that completes the handshake. A closed connection makes them move on.
        Consumer<ChannelHandlerContext> onPreface = probesOnly ? ChannelHandlerContext::close : http2;
        return new ProtocolSniffer(
                address.grpc() ? onPreface : http1,
                http1,
                config.http().firstBytesTimeout().toMillis(),
                admission);
    }

    private void limitStreams(ChannelHandlerContext ctx, GrpcHttp2ConnectionHandler grpc) {
        int maxStreams = config.limits().calls().maxPerConnection();
        GrowingStreamLimit.install(grpc, maxStreams);
        Runnable report = () -> admission.reportStreamLimit(ctx.channel().remoteAddress(), maxStreams);
        grpc.connection().addListener(new StreamLimitMonitor(grpc.connection(), maxStreams, ctx.executor(), report));
    }

    /** gRPC and netty close such connections by themselves. */
    private void reportProtocolErrors(Http2Connection connection, SocketAddress client) {
        connection.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onGoAwaySent(int lastStream, long errorCode, ByteBuf details) {
                // INTERNAL_ERROR also follows a client's own reset of the socket.
                if (errorCode != Http2Error.NO_ERROR.code() && errorCode != Http2Error.INTERNAL_ERROR.code()) {
                    admission.reportDrop(DropReason.PROTOCOL_ERROR, client);
                }
            }
        });
    }

    /** A connection keeps its last read while a frame is incomplete, so a small member reads less at a time. */
    @SuppressWarnings("deprecation") // netty 4.1 has only this name of the option
    private static void limitReads(NettyServerBuilder builder) {
        RecvByteBufAllocator sizes = MemoryPlan.ofThisProcess().isReduced()
                ? new AdaptiveRecvByteBufAllocator(64, 2 << 10, 16 << 10).maxMessagesPerRead(64)
                : new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(16);
        builder.withChildOption(ChannelOption.RCVBUF_ALLOCATOR, new TimeSlicedReads(sizes, System::nanoTime));
    }

    private Server bind(SocketAddress address, ServerCredentials credentials) throws IOException {
        NettyServerBuilder builder = loops.server(address, credentials, socketBuffers);
        services.definitions().forEach(builder::addService);
        limitReads(builder);
        Server server = builder.directExecutor()
                .maxConcurrentCallsPerConnection(Math.min(
                        GrowingStreamLimit.FIRST, config.limits().calls().maxPerConnection()))
                .maxInboundMessageSize(config.limits().maxMessageBytes())
                .maxInboundMetadataSize(MetadataSizeLimiter.MAX_DECODED_BYTES)
                // The flow-control window fits the largest message, so that no request waits for a window update.
                .flowControlWindow(Math.max(1 << 20, config.limits().maxMessageBytes()))
                .maxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_SECONDS)
                // Clients may be set up for any --grpc-keepalive-min-time of etcd, and a ping costs less than a call.
                .permitKeepAliveTime(0, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(config.pings().interval().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(config.pings().timeout().toMillis(), TimeUnit.MILLISECONDS)
                .build();
        try {
            return server.start();
        } catch (IOException e) {
            String why = e.getCause() == null ? e.getMessage() : e.getCause().getMessage();
            throw new IOException("can't listen for clients on " + address + ": " + why, e);
        }
    }

    /**
     * Returns the TCP addresses that serve gRPC, in the order of the settings. Port 0 is replaced by the actual port.
     */
    public List<InetSocketAddress> addresses() {
        return List.copyOf(addresses);
    }

    /** Returns a channel to the same services for callers in this process. It closes with the port. */
    public Channel channel() {
        return inProcess.channel();
    }

    /** Closes every connection at once, without answering the calls in progress. */
    public void abandon() {
        inProcess.abandon();
        servers.forEach(Server::shutdownNow);
        http.close();
        securityLog.close();
    }

    /** Stops accepting calls, ends endless streams such as watches, and gives all other calls 2 s to finish. Blocks. */
    @Override
    public void close() {
        health.close();
        openStreams.beginClosing();
        inProcess.shutdown();
        var httpClosed = http.beginClosing(CLOSE_TIMEOUT_MILLIS);
        servers.forEach(Server::shutdown);
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_TIMEOUT_MILLIS);
        try {
            inProcess.awaitTermination(deadlineNanos);
            httpClosed.await(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            for (Server server : servers) {
                server.awaitTermination(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        http.close();
        openStreams.close();
        inProcess.abandon();
        servers.forEach(Server::shutdownNow);
        readPool.shutdownNow();
        ticks.cancel(false);
        securityLog.close();
        awaitReads();
    }

    /** Waits for running reads, because the caller closes the state next. */
    private void awaitReads() {
        try {
            if (!readPool.awaitTermination(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn("client port: a read is still running {} ms after the port was closed", CLOSE_TIMEOUT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
