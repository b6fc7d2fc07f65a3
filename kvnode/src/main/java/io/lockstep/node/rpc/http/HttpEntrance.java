package io.lockstep.node.rpc.http;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.call.Calls;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.http.page.HttpRouter;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.rpc.node.NodeServices;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.prometheus.metrics.core.metrics.Counter;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Serves the client port's HTTP/1 connections, and the HTTP/2 streams that are not gRPC calls. Any event loop may call. */
public final class HttpEntrance {
    /** The limit on plain HTTP/2 streams of all connections. The limit on open files does not bound streams. */
    private static final int MAX_HTTP2_STREAMS = 10_000;

    /** etcd serves every method under both prefixes. */
    static final List<String> PREFIXES = List.of("/v3/", "/v3beta/");

    /** A method of the gateway, with the default instances of its messages. */
    record Route(Calls.Method method, Message request, Message response) {}

    final Calls calls;
    final HttpLimits limits;
    final RpcLimits rpcLimits;
    final Executor pool;
    final SlowClients slowClients;
    final AdmissionControl admission;
    final Map<String, Route> routes = new HashMap<>();
    final HttpRouter pages;
    final Budget bodies;
    final Counter ended;
    final Set<HttpLink> links = ConcurrentHashMap.newKeySet();
    private final HttpAccessConfig access;
    private final Semaphore http2Streams = new Semaphore(MAX_HTTP2_STREAMS);

    /** Written by the thread that closes the port, read by all event loops. */
    private volatile boolean isClosing;

    /** The limits and the settings of the port. */
    public record Config(RpcLimits rpcLimits, HttpLimits limits, HttpAccessConfig access) {}

    public HttpEntrance(NodeServices services, Calls calls, Config config, Executor pool) {
        this.calls = calls;
        this.limits = config.limits();
        this.rpcLimits = config.rpcLimits();
        this.access = config.access();
        this.pool = pool;
        this.slowClients = calls.slowClients();
        this.admission = services.admission();
        this.pages = new HttpRouter(services, pool);
        this.bodies = LargeBodyPacer.budget(limits, admission);
        calls.methods().forEach(this::addRoutes);
        slowClients.measure(SlowClients.Kind.JSON_REQUEST, () -> SlowClients.Shortage.of(bodies.waiting()));
        slowClients.measure(
                SlowClients.Kind.JSON_MEMORY, () -> SlowClients.Shortage.of(heldBytes() - limits.maxHeldBytes()));
        new CallbackMetrics(services.metrics())
                .gauge(
                        "lockstep_http_held_bytes",
                        "Size of the incomplete requests and unread responses of HTTP/1 clients.",
                        this::heldBytes);
        ended = Counter.builder()
                .name("lockstep_http_ended_connections_total")
                .help("HTTP/1 connections that were closed because their clients were too slow, by reason.")
                .labelNames("reason")
                .withoutExemplars()
                .register(services.metrics());
    }

    private void addRoutes(Calls.Method method) {
        for (String path : method.rpc().json().paths()) {
            MethodDescriptor<?, ?> generated =
                    RpcMethodTable.generated(method.rpc().name());
            Route route = new Route(
                    method,
                    GatewayJson.prototype(generated.getRequestMarshaller()),
                    GatewayJson.prototype(generated.getResponseMarshaller()));
            PREFIXES.forEach(prefix -> routes.put(prefix + path, route));
        }
    }

    long heldBytes() {
        return slowClients.heldBytes(SlowClients.Kind.JSON_MEMORY);
    }

    public HttpAccessConfig access() {
        return access;
    }

    /** @param probesOnly whether the connection was opened while the member was catching up */
    public RequestRouter router(Channel connection, ExposedHttpPaths paths, boolean probesOnly) {
        // An address that serves only metrics and health checks skips the Host check. Probes use the pod's IP address,
        // which is not among the allowed hosts.
        boolean checksHosts = connection.pipeline().get(SslHandler.class) == null
                && paths == ExposedHttpPaths.ALL
                && !access.allowsAllHosts();
        return new RequestRouter(this, paths, checksHosts, probesOnly);
    }

    /** Appends the HTTP/1 handlers to a connection's pipeline. Must run on its event loop. */
    public void serveHttp1(Channel connection, ExposedHttpPaths paths, boolean probesOnly) {
        Http1Link.install(connection, router(connection, paths, probesOnly));
    }

    /** Counts an HTTP/2 stream. Returns false if it must be refused; its client may retry. */
    public boolean tryOpenStream(@Nullable SocketAddress client) {
        boolean isOpen = http2Streams.tryAcquire();
        if (!isOpen) {
            admission.report("json_streams", ClientId.at(client));
        }
        return isOpen;
    }

    public void closeStream() {
        http2Streams.release();
    }

    /** Runs the work on the pool, or on this thread if the pool is full, since the response to a write must not be lost (invariant I16). */
    void inPoolOrHere(Runnable work) {
        try {
            pool.execute(work);
        } catch (RejectedExecutionException full) {
            work.run();
        }
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Lets each request in progress finish before its connection closes. Call it before gRPC shuts down. */
    public void beginClosing() {
        isClosing = true;
    }

    /** Closes every connection and stream. */
    public void close() {
        links.forEach(link -> link.later(link::abort));
    }
}
