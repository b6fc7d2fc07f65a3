package io.lockstep.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.lockstep.cli.Kv;
import io.lockstep.cli.command.Console;
import io.lockstep.console.cluster.ClusterMonitor;
import io.lockstep.console.cluster.ClusterView;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** {@code kv console} or {@code kv tour} on a thread of this JVM. */
final class RunningConsole implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final Thread thread;

    /** The exit code of a command that has ended, and both of its streams. */
    record Ended(int exitCode, String output) {}

    RunningConsole(Path folder, String line) {
        this(folder, line, Map.of());
    }

    RunningConsole(Path folder, String line, Map<String, String> environment) {
        Console console =
                new Console(InputStream.nullInputStream(), printing(out), System.err, environment, folder, false);
        thread = new Thread(() -> Kv.run(line.split(" "), console));
        thread.start();
        await().atMost(TIMEOUT).until(() -> out.toString(StandardCharsets.UTF_8).endsWith("\n") || !thread.isAlive());
        assertThat(link()).matches("http://127\\.0\\.0\\.1:\\d+/#token=[0-9a-f]{32}");
    }

    /** Runs a command that ends by itself. */
    static Ended kv(Path folder, String line) {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        int exitCode = Kv.run(
                line.split(" "),
                new Console(InputStream.nullInputStream(), printing(both), printing(both), Map.of(), folder, false));
        return new Ended(exitCode, both.toString(StandardCharsets.UTF_8));
    }

    private static PrintStream printing(OutputStream stream) {
        return new PrintStream(stream, true, StandardCharsets.UTF_8);
    }

    String link() {
        return out.toString(StandardCharsets.UTF_8).strip();
    }

    String origin() {
        return link().substring(0, link().indexOf("/#"));
    }

    String token() {
        return link().substring(link().indexOf('=') + 1);
    }

    JsonObject call(String name, Map<String, ?> fields) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(origin() + "/api/" + name))
                .header("Authorization", "Bearer " + token())
                .POST(HttpRequest.BodyPublishers.ofString(new Gson().toJson(fields)))
                .build();
        return JsonParser.parseString(HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                        .join()
                        .body())
                .getAsJsonObject();
    }

    /** Waits until the console knows the first site's leader, and returns that site. */
    ClusterView.SiteView site() {
        return await().atMost(TIMEOUT)
                .until(
                        () -> {
                            List<ClusterMonitor.ViewSample> moments = update().moments();
                            return moments.get(moments.size() - 1)
                                    .picture()
                                    .sites()
                                    .get(0);
                        },
                        ClusterView.SiteView::hasLeader);
    }

    ApiRoutes.Update update() {
        return new Gson().fromJson(call("update", Map.of("after", 0)), ApiRoutes.Update.class);
    }

    @Override
    public void close() {
        thread.interrupt();
        await().atMost(TIMEOUT).until(() -> !thread.isAlive());
    }
}
