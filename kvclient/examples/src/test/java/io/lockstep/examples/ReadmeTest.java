package io.lockstep.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java code of the README and of the page about the client compiles, runs, and prints what they say. */
@Tag("full")
@Timeout(120)
final class ReadmeTest {
    private static final List<String> PORTS = List.of("127.0.0.1:2379", "127.0.0.1:22379", "127.0.0.1:32379");

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static EmbeddedCluster cluster;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void javaLines_onACluster_printTheValueAndItsStaleness() throws Exception {
        List<String> lines = javaLines();
        assertThat(lines).hasSize(6);

        assertThat(run(String.join("\n", lines)))
                .matches(
                        "hello\n(not stale|at most \\d+ ms stale) \\(stale, member [0-9a-f]+," + " revision \\d+\\)\n");
    }

    @Test
    void keyspaceBlocksOfTheClientsPage_onACluster_printWhatTheyRead() throws Exception {
        String block = "KvClient client = KvClient.builder().endpoints(\"127.0.0.1:2379\").build();\n"
                + "Keyspace keys = client.keys();\n" + blockOfTheClientsPage("keys.list(")
                + blockOfTheClientsPage("keys.replica(");

        assertThat(run(block + "System.out.println(timeout);\nclient.close();\n"))
                .startsWith("jobs/1 = sweep, revision ")
                .contains(" (bounded, member ", "1 done, as of ")
                .endsWith("PT5S\n");
    }

    @Test
    void staleBlockOfTheClientsPage_atACutOffNode_printsTheOldValueAndTheRefusal() throws Exception {
        try (KvClient far = clientOf(2)) {
            far.keys().put("greeting", "hello");
        }
        cluster.cut(2);
        try (KvClient near = clientOf(cluster.awaitLeader())) {
            near.keys().put("greeting", "goodbye");

            assertThat(run(blockOfTheClientsPage("far.keys()")))
                    .matches("hello, at most \\d+ ms stale .*\n.*the member reaches no majority.*\n");
        } finally {
            cluster.recover();
        }
        assertThat(run(blockOfTheClientsPage("far.keys()"))).endsWith("\ngoodbye\n");
    }

    private static KvClient clientOf(int node) {
        return KvClient.builder()
                .endpoints(cluster.endpoint(node))
                .timeout(TIMEOUT)
                .build();
    }

    private static String blockOfTheClientsPage(String part) throws IOException {
        String page = Files.readString(Path.of("../../docs/use/java-client.md"));
        int at = page.indexOf(part);
        return page.substring(page.lastIndexOf("```java", at) + "```java".length(), page.indexOf("```", at));
    }

    private static List<String> javaLines() throws IOException {
        List<String> readme = Files.readAllLines(Path.of("../../README.md"));
        int begin = readme.indexOf("<!-- java -->");
        int end = begin + readme.subList(begin, readme.size()).indexOf("<!-- end -->");
        assertThat(readme.get(begin + 1)).isEqualTo("```java");
        assertThat(readme.get(end - 1)).isEqualTo("```");
        return readme.subList(begin + 2, end - 1);
    }

    private String run(String page) throws Exception {
        String code = page;
        for (int node = 0; node < PORTS.size(); node++) {
            // Only the cluster's address is replaced.
            code = code.replace("\"" + PORTS.get(node) + "\"", "\"" + cluster.endpoint(node) + "\"");
        }
        Path source = directory.resolve("Readme.java");
        Files.writeString(
                source,
                "import io.lockstep.client.*;\nimport java.time.Duration;\n"
                        + "public class Readme {\n    public static void main(String[] arguments) {\n" + code
                        + "\n}\n}\n");
        ByteArrayOutputStream complaints = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        complaints,
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        directory.toString(),
                        source.toString());
        assertThat(exitCode).as(complaints.toString(StandardCharsets.UTF_8)).isZero();
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
            loader.loadClass("Readme").getMethod("main", String[].class).invoke(null, (Object) new String[0]);
        } finally {
            System.setOut(before);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }
}
