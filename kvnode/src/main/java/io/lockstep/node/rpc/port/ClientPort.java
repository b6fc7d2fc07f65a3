package io.lockstep.node.rpc.port;

import io.grpc.Channel;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.base.loops.SocketBufferBudget;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.admin.HealthService;
import io.lockstep.node.rpc.audit.SecurityLog;
import io.lockstep.node.rpc.call.Calls;
import io.lockstep.node.rpc.call.OpenStreamTracker;
import io.lockstep.node.rpc.grpc.GrpcEntrance;
import io.lockstep.node.rpc.grpc.GrpcProtocolNegotiation;
import io.lockstep.node.rpc.http.HttpEntrance;
import io.lockstep.node.rpc.limit.ReadPool;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.rpc.port.ClientPortConfig.Address;
import io.lockstep.node.serve.members.NodeStatus;
import io.lockstep.node.serve.watch.WatchHub;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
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

    private static final long CLOSE_TIMEOUT_MILLIS = 2_000;

    private final ClientPortConfig config;
    private final NodeStatus status;
    private final WatchHub watches;
    private final ReadPool readPool;
    private final HttpEntrance http;
    private final HealthService health;
    private final SecurityLog securityLog;
    private final AdmissionControl admission;
    private final EventLoops loops;
    private final Future<?> ticks;
    private final GrpcEntrance grpc;
    private final List<Server> servers = new ArrayList<>();
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private final InProcessPort inProcess;
    private final OpenStreamTracker openStreams;
    private final SlowClients slowClients;
    private final IncompleteFrameLimit incompleteFrames;
    private final SocketBufferBudget socketBuffers;

    private ClientPort(
            ClientPortConfig config, EventLoops loops, NodeServices node, UnaryOperator<RpcMethodTable> exchanged) {
        this.config = config;
        this.loops = loops;
        status = node.status();
        watches = node.watches();
        securityLog = node.securityLog();
        admission = node.admission();
        RpcLimits limits = config.limits();
        slowClients = new SlowClients(
                new SlowClients.Timeouts(
                        limits.requests().timeout(),
                        config.http().requestTimeout(),
                        node.spooler().unreadTimeout(),
                        config.http().idleTimeout(),
                        limits.streams().unreadTimeout()),
                admission);
        incompleteFrames = new IncompleteFrameLimit(MemoryPlan.ofThisProcess().directBytes(), slowClients);
        socketBuffers = new SocketBufferBudget(MemoryPlan.ofThisProcess(), admission);
        readPool = new ReadPool(limits);
        health = new HealthService(node.status(), node.memberId());
        RpcMethodTable table = exchanged.apply(ClientServicesFactory.table(node, limits, readPool, health));
        Calls calls = new Calls(node, table, limits, slowClients);
        openStreams = calls.openStreams();
        http = new HttpEntrance(node, calls, new HttpEntrance.Config(limits, config.http(), config.access()), readPool);
        grpc = new GrpcEntrance(calls, http, admission, limits.calls().maxPerConnection());
        inProcess = new InProcessPort(grpc, loops);
        ticks = loops.any()
                .scheduleWithFixedDelay(
                        DaemonThreads.loggingFailure(LOG, "a tick of the client port failed", this::onTick),
                        SlowClients.TICK.toMillis(),
                        SlowClients.TICK.toMillis(),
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
        return GrpcProtocolNegotiation.credentials(
                false, negotiation -> sniffer(address, negotiation, status.isCatchingUp()));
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
        return GrpcProtocolNegotiation.credentials(true, negotiation -> {
            boolean probesOnly = status.isCatchingUp();
            return new TlsConnectionInitializer(
                    probesOnly ? forProbes : usual,
                    sniffer(address, negotiation, probesOnly),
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
        slowClients.onTick(nowNanos);
        health.onTick();
        securityLog.onTick(nowNanos);
    }

    private ProtocolSniffer sniffer(Address address, GrpcProtocolNegotiation negotiation, boolean probesOnly) {
        Consumer<ChannelHandlerContext> http1 = ctx -> {
            GrpcProtocolNegotiation.leaveGrpc(ctx.pipeline());
            http.serveHttp1(ctx.channel(), address.paths(), probesOnly);
        };
        Consumer<ChannelHandlerContext> http2 = ctx -> {
            incompleteFrames.install(ctx.channel(), negotiation.decoder());
            negotiation.becomeGrpc(ctx, grpc, address.paths());
        };
        // gRPC clients send calls to every member that completes the handshake. A closed connection makes them move on.
        Consumer<ChannelHandlerContext> onPreface = probesOnly ? ChannelHandlerContext::close : http2;
        return new ProtocolSniffer(
                address.grpc() ? onPreface : http1,
                http1,
                config.http().firstBytesTimeout().toMillis(),
                admission);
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
        grpc.addServices(builder, loops);
        grpc.limit(builder);
        limitReads(builder);
        Server server = builder.directExecutor()
                .maxInboundMessageSize(config.limits().maxMessageBytes())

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

    /**
     * Stops accepting calls, and ends endless streams such as watches. All other calls continue. Blocks briefly, and any
     * thread may repeat it.
     */
    public void beginClosing() {
        health.close();
        http.beginClosing();
        watches.sendLastProgress();
        openStreams.beginClosing();
        inProcess.shutdown();
        servers.forEach(Server::shutdown);
    }

    /** Does what {@link #beginClosing} does, and gives the remaining calls 2 s to finish. Blocks. */
    @Override
    public void close() {
        beginClosing();
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_TIMEOUT_MILLIS);
        try {
            inProcess.awaitTermination(deadlineNanos);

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
