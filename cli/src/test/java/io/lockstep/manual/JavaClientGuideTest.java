package io.lockstep.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.client.ClientTls;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.SharedPrefix;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The manual's examples of the Java client compile and run. The pages on Spring and on
 * embedding have their own tests.
 */
@Tag("full")
@Timeout(300)
final class JavaClientGuideTest {
    private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String AROUND_BLOCKS = """
            import io.lockstep.client.*;
            import java.nio.file.Path;
            import java.time.*;
            import java.util.Optional;
            public class Guide { public static void run(Keyspace keys) { BLOCKS } }
            """;

    private static EmbeddedCluster cluster;

    private final KvClient client = builder(cluster.endpoint(0)).build();
    private final Keyspace keys = client.keys();

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void firstExample_withItsOwnImports_runs() throws Exception {
        keys.delete("greeting");

        try (URLClassLoader loader = compile("Hello", blocks("java-client.md").get(0))) {
            loader.loadClass("Hello").getMethod("main", String[].class).invoke(null, (Object) new String[0]);
        }

        assertThat(keys.get("greeting")).contains("hello");
    }

    @ParameterizedTest
    @CsvSource({
        "java-client.md, done/1, sweep",
        "java-locks.md, ink, 1",
        "java-queues.md, stock/ink, 4",
        "exactly-once.md, visits, 1"
    })
    void everyBlock_ofThePage_runs(String page, String key, String value) throws Exception {
        keys.put("greeting", "hi");
        keys.put("stock/ink", "5");

        run(code(page, block -> !block.contains("public class ") && !block.contains(".tls(")), keys);

        assertThat(keys.get(key)).contains(value);
    }

    @Test
    void serviceExample_startsDueJobs_andResignsWhenClosed() throws Exception {
        Keyspace own = keys.withPrefix("scheduler/");
        own.put("due/now", "2025-01-01T03:00:00Z");
        own.put("due/later", "2999-01-01T03:00:00Z");
        String code = blocks("java-client.md").stream()
                .filter(block -> block.contains("class Scheduler"))
                .collect(Collectors.joining());

        try (URLClassLoader loader = compile("Scheduler", code);
                AutoCloseable service = (AutoCloseable)
                        loader.loadClass("Scheduler").getConstructor().newInstance()) {
            service.getClass().getMethod("start").invoke(service);
            await().atMost(TIMEOUT).until(() -> own.get("started/now").isPresent());
        }

        assertThat(own.list("due/")).extracting(KeyValue::key).containsExactly("due/later");
        assertThat(own.leader("leader")).isEmpty();
    }

    @Test
    void historyExample_runs() throws Exception {
        keys.put("config/limit", "5");

        run(code("history.md", block -> true), keys);
    }

    @Test
    void fencedCounter_underItsLock_isWritten() throws Exception {
        String before = "Mutex mutex = keys.mutex(\"lock\"); mutex.lock(); String next = \"1\";";

        run(before + code("test-your-program.md", block -> true), keys);

        assertThat(keys.get("counter")).contains("1");
    }

    @Test
    void unknownOutcomeExample_firstResponseLost_writesOnce() throws Exception {
        FirstTxnResponseLoss loss = new FirstTxnResponseLoss();
        try (KvClient lossy = builder(cluster.endpoint(0)).interceptors(loss).build()) {
            run(
                    code("java-client.md", block -> block.contains("UnknownOutcome")),
                    lossy.keys().withPrefix("lossy/"));
        }

        assertThat(loss.happened).isTrue();
        assertThat(keys.read("lossy/invoices/17").first().orElseThrow().version())
                .isOne();
    }

    @Test
    void tlsExample_atANodeWithTlsAndAuth_writes() throws Exception {
        TestCa ca = new TestCa("guide");
        Path caFile = ca.writeTo(directory.resolve("ca.pem"));
        Path certificate = directory.resolve("node.pem");
        Path key = directory.resolve("node.key");
        ca.issue("node").writeTo(certificate, key);
        NodeConfig config = NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(certificate, key, Optional.empty()))
                .build();
        try (KvNode node = KvNode.start(config);
                KvClient root = builder(httpsEndpoint(node))
                        .tls(new ClientTls(Optional.of(caFile), Optional.empty(), Optional.empty()))
                        .credentials("root", "secret")
                        .build()) {
            for (String user : List.of("root", "shop")) {
                root.auth().userAdd(user, "secret").join();
                root.auth().userGrantRole(user, "root").join();
            }
            root.auth().enable().join();
            String code = code("java-client.md", block -> block.contains(".tls("))
                    .replace("https://127.0.0.1:2379", httpsEndpoint(node))
                    .replace("certs/ca.crt", caFile.toString())
                    .replace("System.getenv(\"SHOP_PASSWORD\")", "\"secret\"");

            run(code, keys);

            assertThat(root.keys().get("shop/open")).contains("yes");
        }
    }

    @Test
    void conflictExamples_afterWritesAtTwoSites_resolveThem() throws Exception {
        try (EmbeddedCluster otherSite = EmbeddedCluster.start(1);
                KvClient other = builder(otherSite.endpoint(0)).build()) {
            ShareOptions options = ShareOptions.DEFAULT
                    .withRule(SharedPrefix.Rule.KEEP)
                    .withName("a")
                    .withTheirName("b");
            client.shares().share("shared/", other, options).join();
            List.of(client, other).forEach(site -> site.shares().cut("shared/").join());
            for (String key : List.of("shared/carts/ada", "shared/high-scores/ada")) {
                keys.put(key, "9");
                other.keys().put(key, "7");
            }
            List.of(client, other).forEach(site -> site.shares().heal("shared/").join());
            Keyspace shared = keys.withPrefix("shared/");
            await().atMost(TIMEOUT).until(() -> shared.conflicts("").size() == 2);

            run(code("java-conflicts.md", block -> true), shared);

            await().atMost(TIMEOUT).until(() -> shared.conflicts("").isEmpty());
            assertThat(shared.get("carts/ada")).contains("milk, tea");
            assertThat(shared.get("high-scores/ada")).contains("9");
            client.shares().cut("shared/").join();
        }
    }

    private static String httpsEndpoint(KvNode node) {
        return "https://127.0.0.1:" + node.clientAddresses().get(0).getPort();
    }

    private static KvClientBuilder builder(String endpoint) {
        return KvClient.builder().endpoints(endpoint).timeout(TIMEOUT);
    }

    private static List<String> blocks(String page) throws IOException {
        return BLOCK.matcher(Files.readString(Path.of("../docs/use", page)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static String code(String page, Predicate<String> chosen) throws IOException {
        String code = blocks(page).stream()
                .filter(chosen)
                .map(block -> "{\n" + block + "}\n")
                .collect(Collectors.joining());
        assertThat(code).as("the examples of %s", page).isNotEmpty();
        return code;
    }

    private void run(String code, Keyspace keyspace) throws Exception {
        try (URLClassLoader loader = compile("Guide", AROUND_BLOCKS.replace("BLOCKS", code))) {
            loader.loadClass("Guide").getMethod("run", Keyspace.class).invoke(null, keyspace);
        }
    }

    /** Gives an example's own clients this cluster's address, and enough time for a busy machine. */
    private URLClassLoader compile(String name, String code) throws IOException {
        Path source = directory.resolve(name + ".java");
        Files.writeString(
                source,
                code.replaceAll("\"127\\.0\\.0\\.1:\\d+", "\"" + cluster.endpoint(0))
                        .replace("KvClient.builder()", "KvClient.builder().timeout(java.time.Duration.ofMinutes(1))"));
        ByteArrayOutputStream complaints = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        complaints,
                        "-proc:none",
                        "-encoding",
                        "UTF-8",
                        "-Xlint:deprecation",
                        "-Werror",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        directory.toString(),
                        source.toString());
        assertThat(exitCode).as(complaints.toString(StandardCharsets.UTF_8)).isZero();
        return new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
    }

    /** Reports the first transaction that the cluster has executed as a lost connection. */
    private static final class FirstTxnResponseLoss implements ClientInterceptor {
        /** Set by the client's event loop, read by the test. */
        final AtomicBoolean happened = new AtomicBoolean();

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(method.getFullMethodName().endsWith("/Txn") ? losing(listener) : listener, headers);
                }
            };
        }

        private <R> ClientCall.Listener<R> losing(ClientCall.Listener<R> listener) {
            return new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    super.onClose(status.isOk() && !happened.getAndSet(true) ? Status.UNAVAILABLE : status, trailers);
                }
            };
        }
    }
}
