package io.lockstep.node.rpc.http;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.rpc.CallbackMetrics;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.ResponseMemory;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.http.page.GatewayRoutes;
import io.lockstep.node.rpc.http.page.HttpEndpoint;
import io.lockstep.node.rpc.http.page.HttpEndpointResponse;
import io.lockstep.node.rpc.http.page.HttpRouter;
import io.lockstep.node.rpc.http.page.StreamingJsonGateway;
import io.lockstep.node.rpc.intake.AdmissionComponents;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.prometheus.metrics.core.metrics.Counter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** Serves the client port's HTTP/1 connections, and the HTTP/2 streams that are not gRPC calls. */
public final class HttpServerHandlers implements AutoCloseable {
    /** The limit on plain HTTP/2 streams of all connections. The limit on open files does not bound streams. */
    static final int MAX_HTTP2_STREAMS = 10_000;

    private final Semaphore http2Streams = new Semaphore(MAX_HTTP2_STREAMS);
    private final HttpAccessConfig access;
    private final HttpRouter site;
    private final ResponseMemory answers;
    private final Map<String, StreamingJsonGateway<?, ?>> streams;
    private final Executor pool;
    private final HttpLimits limits;
    private final long callLimitNanos;
    private final HttpMemoryLimiter memory;
    private final Budget bodies;
    private final Counter ended;
    private final AdmissionControl admission;

    /** The open HTTP/1 connections and plain HTTP/2 streams. */
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    public HttpServerHandlers(
            NodeServices services,
            RpcMethodTable table,
            AdmissionComponents components,
            HttpLimits limits,
            HttpAccessConfig access,
            Executor pool) {
        this.access = access;
        this.admission = services.admission();
        GatewayRoutes gateway = new GatewayRoutes(table, components, pool, access.strictJson());
        this.streams = gateway.streams();
        this.pool = pool;
        this.site = new HttpRouter(services, gateway, pool);
        this.answers = components.memory();
        this.limits = limits;
        this.memory = new HttpMemoryLimiter(
                limits.maxHeldBytes(), new CallbackMetrics(services.metrics()), services.admission());
        this.bodies = LargeBodyPacer.budget(limits, services.admission());
        this.ended = Counter.builder()
                .name("lockstep_http_ended_connections_total")
                .help("HTTP/1 connections that were closed because their clients were too slow, by reason.")
                .labelNames("reason")
                .withoutExemplars()
                .register(services.metrics());
        this.callLimitNanos = components.limitNanos();
    }

    /**
     * Appends the HTTP/1 handlers to a connection's pipeline. Must run on its event loop.
     *
     * @param probesOnly see {@link ProbesOnlyEndpoint}
     */
    public void serveHttp1(ChannelPipeline pipeline, ExposedHttpPaths paths, boolean probesOnly) {
        pipeline.addLast(new HttpResponseEncoder());
        serve(pipeline, paths, isTls(pipeline.channel()), probesOnly);
    }

    /**
     * Intercepts the plain HTTP requests of an HTTP/2 connection. Must run on its event loop, before the first frame is
     * read.
     */
    public void serveHttp2(Channel channel, Http2ConnectionHandler grpc, ExposedHttpPaths paths) {
        boolean tls = isTls(channel);
        PlainHttp2Interceptor.install(
                channel,
                grpc,
                new PlainHttp2Interceptor.Limit(http2Streams, admission),
                access,
                pipeline -> serve(pipeline, paths, tls, false));
    }

    private static boolean isTls(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    private void serve(ChannelPipeline pipeline, ExposedHttpPaths paths, boolean tls, boolean probesOnly) {
        HttpEndpoint endpoint = probesOnly ? new ProbesOnlyEndpoint(only(paths), paths) : only(paths);
        HttpTimeoutHandler timeouts =
                new HttpTimeoutHandler(limits, memory, bodies, new HttpTimeoutHandler.Drops(ended, admission));
        RequestDecoder requests = new RequestDecoder(limits, timeouts);
        HttpRequestHandler requestHandler =
                new HttpRequestHandler(endpoint, timeouts, requests, answers, callLimitNanos);
        CorsHeaders corsHeaders = new CorsHeaders(access);
        if (!access.origins().isEmpty()) {
            // It precedes the decoder, which writes the responses that end a connection.
            pipeline.addLast(corsHeaders);
        }
        pipeline.addLast(timeouts);
        pipeline.addLast(requests);
        // An address that serves only metrics and health checks skips the Host check. Probes use the pod's IP address,
        // which is not among the allowed hosts.
        boolean checksHosts = !tls && paths == ExposedHttpPaths.ALL && !access.allowsAllHosts();
        pipeline.addLast(new CorsAndHostFilter(access, checksHosts, corsHeaders, requestHandler));
        pipeline.addLast(new HttpServerKeepAliveHandler());
        Map<String, StreamingJsonGateway<?, ?>> served =
                paths == ExposedHttpPaths.ALL && access.gateway() && !probesOnly ? streams : Map.of();
        pipeline.addLast(
                new StreamingCallInterceptor(served, timeouts, requests, requestHandler, limits.maxBodyBytes(), pool));
        // An HTTP/2 stream that waits could use up the window that the others of its connection need.
        if (!(pipeline.channel() instanceof Http2StreamAsChannel)) {
            pipeline.addLast(new LargeBodyPacer(bodies, limits, requests, requestHandler::refuseForOverload));
        }
        pipeline.addLast(requestHandler.bodies(limits.maxBodyBytes()));
        pipeline.addLast(requestHandler);
        connections.add(pipeline.channel());
    }

    private HttpEndpoint only(ExposedHttpPaths paths) {
        return (request, call) -> paths.has(request.path()) && (access.gateway() || !GatewayRoutes.owns(request.path()))
                ? site.answer(request, call)
                : CompletableFuture.completedFuture(HttpEndpointResponse.notFound());
    }

    /** Enforces the memory limit. Must be called several times a second. */
    public void onTick() {
        memory.onTick();
    }

    /** Closes the idle connections and the streams, and each other one after its answer. Call it before gRPC shuts down. */
    public Future<Void> beginClosing(long withinMillis) {
        Future<Void> closed = connections.newCloseFuture();
        for (Channel channel : connections) {
            ChannelHandlerContext ctx = channel.pipeline().context(HttpRequestHandler.class);
            if (ctx != null && ctx.handler() instanceof HttpRequestHandler handler) {
                ctx.executor().execute(() -> handler.closeOnceAnswered(ctx, withinMillis));
            }
        }
        return closed;
    }

    /** Closes every connection. */
    @Override
    public void close() {
        connections.close();
    }
}
