package io.lockstep.node.rpc.port;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.http.HttpAccessConfig;
import io.lockstep.node.rpc.http.HttpLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A client port on a free port of the loopback, and clients of every kind for it. */
public final class TestPort implements AutoCloseable {
    public static final RpcLimits LIMITS = TestLimits.DEFAULTS;

    public final FakeNode node;
    private final EventLoops loops = new EventLoops(2, "test-port");
    public final ClientPort port;
    private final ManagedChannel channel;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(60))
            .build();

    public TestPort() throws IOException {
        this(LIMITS, HttpLimits.of(LIMITS));
    }

    public TestPort(RpcLimits limits, HttpLimits httpLimits) throws IOException {
        this(new FakeNode(), limits, httpLimits, Optional.empty());
    }

    public TestPort(FakeNode node, RpcLimits limits, HttpLimits httpLimits, Optional<ClientTls> tls)
            throws IOException {
        this(node, config(limits, httpLimits, tls, HttpAccessConfig.DEFAULT), UnaryOperator.identity());
    }

    /** With these methods in place of the node's. */
    public TestPort(RpcLimits limits, RpcMethodTable table) throws IOException {
        this(limits, HttpLimits.of(limits), table);
    }

    public TestPort(RpcLimits limits, HttpLimits httpLimits, RpcMethodTable table) throws IOException {
        this(new FakeNode(), config(limits, httpLimits, Optional.empty(), HttpAccessConfig.DEFAULT), own -> table);
    }

    public TestPort(HttpAccessConfig access, RpcMethodTable table) throws IOException {
        this(new FakeNode(), config(LIMITS, HttpLimits.of(LIMITS), Optional.empty(), access), own -> table);
    }

    public TestPort(HttpAccessConfig access) throws IOException {
        this(new FakeNode(), config(LIMITS, HttpLimits.of(LIMITS), Optional.empty(), access), UnaryOperator.identity());
    }

    TestPort(ClientPortConfig.Pings pings) throws IOException {
        this(new FakeNode(), config(pings), UnaryOperator.identity());
    }

    private TestPort(FakeNode node, ClientPortConfig config, UnaryOperator<RpcMethodTable> exchanged)
            throws IOException {
        this.node = node;
        try {
            port = ClientPort.start(config, loops, node.services(), exchanged);
        } catch (IOException | RuntimeException e) {
            loops.close();
            node.close();
            throw e;
        }
        channel = NettyChannelBuilder.forAddress(address()).usePlaintext().build();
    }

    private static ClientPortConfig config(ClientPortConfig.Pings pings) {
        ClientPortConfig usual = config(LIMITS, HttpLimits.of(LIMITS), Optional.empty(), HttpAccessConfig.DEFAULT);
        return new ClientPortConfig(usual.listen(), usual.tls(), LIMITS, usual.http(), usual.access(), pings);
    }

    private static ClientPortConfig config(
            RpcLimits limits, HttpLimits http, Optional<ClientTls> tls, HttpAccessConfig access) {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return new ClientPortConfig(
                List.of(new ClientPortConfig.Address(any, tls.isPresent())),
                tls,
                limits,
                http,
                access,
                new ClientPortConfig.Pings(Duration.ofHours(2), Duration.ofSeconds(20)));
    }

    public InetSocketAddress address() {
        return port.addresses().get(0);
    }

    public ManagedChannel channel() {
        return channel;
    }

    public CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(Duration.ofSeconds(10));
    }

    public Socket connect() throws IOException {
        Socket socket = new Socket(address().getAddress(), address().getPort());
        socket.setSoTimeout(10_000);
        return socket;
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send("GET", path, "");
    }

    public HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return send("POST", path, body);
    }

    public HttpResponse<String> send(String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + address().getPort() + path))
                .timeout(Duration.ofSeconds(10))
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Lets the port see its clients now, and then once more as if this much time had passed. */
    void skip(Duration time) {
        port.onTick(System.nanoTime());
        port.onTick(System.nanoTime() + time.toNanos());
    }

    /** One without labels. */
    public double metric(String name) throws Exception {
        return get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    public static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Until the connection ends; what came before a reset counts. */
    public static String readAll(Socket socket) throws IOException {
        StringBuilder text = new StringBuilder();
        try {
            for (int b = socket.getInputStream().read();
                    b >= 0;
                    b = socket.getInputStream().read()) {
                text.append((char) b);
            }
        } catch (SocketException reset) {
            // What came before counts.
        }
        return text.toString();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        port.close();
        loops.close();
        node.close();
    }
}
