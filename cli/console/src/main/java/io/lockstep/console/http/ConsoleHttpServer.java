package io.lockstep.console.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.node.base.loops.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The HTTP server. A call is a POST of a JSON object to {@code /api/NAME}; every other path names a file. */
public final class ConsoleHttpServer implements AutoCloseable {
    private static final String API = "/api/";
    private static final int MAX_REQUEST_BYTES = 8 << 20;
    private static final int THREADS = 16;

    /** Beyond this many waiting requests, the server closes the connection. */
    private static final int MAX_WAITING = 256;

    private final TokenAndOriginGuard guard = new TokenAndOriginGuard();
    private final StaticFiles files = new StaticFiles();
    private final HttpServer server;
    private final ExecutorService threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            task -> DaemonThreads.newThread(task, "console-http"));

    /** Answers the page's calls. */
    public interface Handler {
        /**
         * Returns a value that is sent as JSON.
         *
         * @throws CommandFailed with the line that the page shows
         */
        Object respond(String name, RequestFields fields);
    }

    /** Opens the port, or any free port for 0. Requests wait until {@link #start}. */
    public ConsoleHttpServer(int port) throws IOException {
        // The JDK's server takes these settings only as system properties.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        System.setProperty("sun.net.httpserver.maxReqTime", "30");
        System.setProperty("jdk.httpserver.maxConnections", "512");
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
    }

    public void start(Handler handler) {
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                route(exchange, handler).sendTo(exchange);
            }
        });
        server.start();
    }

    /** Returns the page's address with the token. A browser never sends the part after the # to a server. */
    public String link() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/#token=" + guard.token();
    }

    private Response route(HttpExchange exchange, Handler handler) throws IOException {
        String path = exchange.getRequestURI().getRawPath();
        if (!TokenAndOriginGuard.isSameOrigin(exchange.getRequestHeaders())) {
            return Response.error(403, "only the console's own page may call it: open the link that kv printed");
        }
        if (!path.startsWith(API)) {
            return files.find(path).orElseGet(() -> Response.error(404, "there is no such file"));
        }
        if (!guard.hasToken(exchange.getRequestHeaders())) {
            return Response.error(401, "the token is missing or outdated: open the whole link that kv printed");
        }
        if (!exchange.getRequestMethod().equals("POST")) {
            return Response.error(405, "a call must be a POST");
        }
        return call(path.substring(API.length()), exchange.getRequestBody(), handler);
    }

    private static Response call(String name, InputStream request, Handler handler) throws IOException {
        byte[] body = request.readNBytes(MAX_REQUEST_BYTES);
        // Read the rest too: a browser shows no response until it has sent its whole request.
        if (request.transferTo(OutputStream.nullOutputStream()) > 0) {
            return Response.error(413, "the console can't write a value of 6 MiB or more: use \"kv put\"");
        }
        try {
            return Response.json(
                    200, handler.respond(name, new RequestFields(new String(body, StandardCharsets.UTF_8))));
        } catch (CommandFailed failed) {
            return Response.error(422, String.valueOf(failed.getMessage()));
        } catch (RuntimeException bug) {
            return Response.error(500, "this should not happen, please report it: " + bug);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
