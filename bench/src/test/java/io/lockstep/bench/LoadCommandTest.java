package io.lockstep.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.lockstep.bench.ceiling.NullServer;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("full")
class LoadCommandTest {
    @TempDir
    Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void load_ofTwoMixes_printsARowForEachAndWritesJson() throws Exception {
        Path json = folder.resolve("result.json");
        try (NullServer server = new NullServer(0)) {
            String args = "load --mix put,get --clients 2 --seconds 1 --warmup 0 --keys 50 --distribution zipf"
                    + " --endpoints " + server.endpoint() + " --json " + json;
            assertThat(execute(args.split(" ", -1))).isZero();
            assertThat(err.toString()).isEmpty();
        }
        assertThat(out.toString().lines().filter(line -> line.startsWith("put ") || line.startsWith("get ")))
                .hasSize(2);
        JsonObject report = JsonParser.parseString(Files.readString(json)).getAsJsonObject();
        assertThat(report.getAsJsonObject("keys").get("count").getAsInt()).isEqualTo(50);
        JsonObject first = report.getAsJsonArray("results").get(0).getAsJsonObject();
        assertThat(first.get("mix").getAsString()).isEqualTo("put");
        assertThat(first.get("operations").getAsLong()).isPositive();
        assertThat(first.getAsJsonObject("latencyMicros").get("p99").getAsDouble())
                .isPositive();
    }

    @Test
    void load_withTls_needsTheClientsCertificate_alsoOnNewConnections() throws Exception {
        TestCa ca = new TestCa("ca");
        TlsFiles files = new TlsFiles(
                Files.createFile(folder.resolve("crt")),
                Files.createFile(folder.resolve("key")),
                Optional.of(ca.writeTo(folder.resolve("ca"))));
        ca.issue("any").writeTo(files.certificate(), files.key());
        try (KvNode node = KvNode.start(NodeConfig.embedded(folder.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(files)
                .build())) {
            String load = "load --mix get,connect --no-preload --clients 2 --seconds 1 --warmup 0 --cacert "
                    + folder.resolve("ca") + " --endpoints 127.0.0.1:"
                    + node.clientAddresses().get(0).getPort();
            String own = " --cert " + files.certificate() + " --key " + files.key();

            // On a busy machine, the first handshake may take longer than the load.
            await().atMost(Duration.ofMinutes(2))
                    .pollInSameThread()
                    .until(() -> execute((load + own).split(" ", -1)) == 0);
            assertThat(execute(load.split(" ", -1))).isOne();
            assertThat(err.toString()).contains("connect: ").doesNotContain("Channel Pipeline");
        }
    }

    @Test
    void load_withAWrongOption_isAUsageError() {
        assertThat(execute("load", "--mix", "nope")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).startsWith("unknown load nope: choose from put, get,");
        assertThat(execute("load", "--distribution", "normal")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(execute("load", "--clients", "0")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(execute("compare", "--pairs", "0")).isEqualTo(CommandLine.ExitCode.USAGE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            load --endpoints 127.0.0.1:99999        | the port of 127.0.0.1:99999 is 99999
            load --endpoints https://a:1,http://b:1 | http://b:1 must begin with https://
            load --cert FOLDER/a                    | --cert and --key belong together
            load --cacert FOLDER/a                  | does not exist
            load --mix java-put                     | runs only in
            compare --peer null --tls               | can't measure null
            load --json FOLDER                      | is a folder
            compare --peer null --html FOLDER/a/b   | create the folder
            micro --json FOLDER/a/b                 | create the folder
            micro [                                 | is not a regular expression
            null-server --port 99999                | --port is 99999
            sharing --system etcd                   | only lockstep can share
            """)
    void command_thatCannotSucceed_isRefusedBeforeItMeasures(String command, String reason) {
        assertThat(execute(command.replace("FOLDER", folder.toString()).split(" ", -1)))
                .isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString().lines().findFirst().orElseThrow()).contains(reason);
    }

    @Test
    void load_whereNobodyListens_failsAndSaysWhy() {
        String args =
                "load --clients 1 --seconds 1 --warmup 0 --rate 50 --endpoints 127.0.0.1:" + TestPortAllocator.take();

        assertThat(execute(args.split(" ", -1))).isEqualTo(1);
        assertThat(err.toString())
                .contains("calls failed, the first with UNAVAILABLE", "Connection refused", "check --endpoints");
    }

    private int execute(String... args) {
        return new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args);
    }
}
