package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CommandUsageTest {
    @TempDir
    Path directory;

    private KvRun.Result run(String... words) {
        return new KvRun(Map.of(), directory).run(words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        get                            | 'KEY'
        get a --limit x                | --limit
        get a --bogus                  | --bogus
        get a b c                      | c
        get a --prefix --from-key      | choose one
        get a --prefix=1 --from-key=T  | choose one
        get a --prefix=yes             | neither "true" nor "false"
        get a b --prefix               | --prefix
        get a --consistency x          | linearizable
        get a --sort-by x              | CREATE
        get a --min-mod-rev 5 --max-mod-rev 4 | swap them
        get a --order x                | DESCEND
        get a -w xml                   | json
        get a -w json --print-value-only | -w simple
        get a --limit -1               | --limit is -1
        get a --command-timeout 5      | 5s
        get a --command-timeout 0s     | above 0
        get a --endpoints a:b          | endpoint "a:b"
        get a --cert x                 | --key
        get a --cacert /no/such.pem    | /no/such.pem
        put                            | 'KEY'
        put a                          | standard input is empty
        put a b --lease xyz            | hexadecimal
        put a b --ignore-value         | VALUE
        put a b --if-mod-rev -1        | --if-mod-rev is -1
        put a b --if-mod-rev null      | "null" is not a whole number
        put a b --if-mod-rev 0 --ack accepted | leave --ack out
        put a b --if-absent            | use --if-mod-rev N, with 0
        lock a --wait 5 true           | 5s
        lock a --wait -1s true         | --wait "-1s"
        lock a --timeout 5s true       | use --wait TIME
        watch                          | KEY is missing
        watch --prefix                 | KEY is missing
        watch a --limit 0              | --limit is 0
        watch a --once                 | use --limit N
        watch a -i                     | from standard input
        watch -i --rev 1               | from standard input
        lease grant 5 -w protobuf      | only for get, put, del, txn and watch
        status --dir a --endpoints a:1 | can't be combined with --endpoints
        status --site b --endpoints a:1 | give one of them
        del                            | 'KEY'
        del a --range                  | END
        compact                        | 'REVISION'
        compact x                      | REVISION "x" is not a whole number
        gte a                          | did you mean "get"
        endpoint                       | status, health, hashkv
        endpoint x                     | endpoint status
        member                         | add, remove, update, promote, list
        --endpoints a:1                | needs a command
        up --nodes 2                   | 1, 3 or 5
        up --client-ports 1,2,3        | used twice
        up --client-ports 1,3          | one for each
        up --nodes 3 --client-ports 1  | 3 nodes
        up --client-ports 70000        | 65534
        completion fish                | bash
        certs --days 0                 | --days is 0
        certs --hosts a_b              | neither a host name nor an IP address
        certs --hosts 300.1.1.1        | neither a host name nor an IP address
        certs --ca nowhere             | nowhere
        check perf --load huge         | s, m, l, xl
        check perf --duration 5        | 5s
        check                          | perf
        get a --site b --endpoints a:1 | give one of them
        get a --site b_c               | letters, digits and dashes
        status --site -b               | not begin with a dash
        up --site abcdefghijklmnopqrstu | 1 to 20
        site                           | status, follow, switch, promote, detach, verify, lost, replay, forget
        site follow                    | HOST:PORT[,...]
        site follow http:/x            | endpoint "http:/x"
        site lost --since -1           | --since is -1
        site switch --wait 5           | 5s
        """)
    void wrongUse_isOneLineThatNamesTheFault_exitCode2(String words, String named) {
        KvRun.Result result = run(words.split(" "));

        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(result.err()).startsWith("kv: ").endsWith("\n").contains(named);
        assertThat(result.err().lines()).hasSize(1);
        assertThat(result.out()).isEmpty();
    }

    @Test
    void variable_thatIsMisspelt_isNamedWithTheRightOne() {
        Map<String, String> environment = Map.of(
                "LOCKSTEP_ENDPOINT",
                "a:1",
                "ETCDCTL_CA_CERT",
                "x",
                "LOCKSTEP_PORT",
                "tcp://a:1",
                "ETCDCTL_HEX",
                "true");

        KvRun.Result result = new KvRun(environment, directory).run("get");

        assertThat(result.err().lines())
                .startsWith(
                        "kv: ETCDCTL_CA_CERT has no effect, did you mean \"ETCDCTL_CACERT\"?",
                        "kv: LOCKSTEP_ENDPOINT has no effect, did you mean \"LOCKSTEP_ENDPOINTS\"?")
                .hasSize(3);
    }

    @Test
    void endpointVariable_inTheSingular_callsNoDefaultCluster() {
        assertThatThrownBy(() -> new ConnectionOptions()
                        .endpoints(new KvRun(Map.of("ETCDCTL_ENDPOINT", "a:1"), directory)
                                .console(InputStream.nullInputStream(), OutputStream.nullOutputStream())))
                .hasMessageContaining("set LOCKSTEP_ENDPOINTS");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bogus(\"a\") = \"1\"\n\n\n\n",
                "ver(\"a\") = \"x\"\n\n\n\n",
                "ver(\"a\") ~ \"1\"\n\n\n\n",
                "nonsense\n\n\n\n",
                "\nfrob k\n\n\n",
                "\nget k --nonsense\n\n\n",
                "\nput k\n\n\n",
                "\nput k \"\\q\"\n\n\n",
            })
    void txn_badInput_isOneLine_exitCode2(String input) {
        KvRun.Result result =
                new KvRun(Map.of("LOCKSTEP_ENDPOINTS", "127.0.0.1:1"), directory).runWithInput(input, "txn");

        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(result.err().lines()).hasSize(1);
    }

    @Test
    void output_thatNobodyTakes_isAFailure() {
        PrintStream full = new PrintStream(new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw new IOException("no space left");
            }
        });

        assertThatThrownBy(() -> new OutputBuffer(false).line("lost").writeTo(full))
                .hasMessage(OutputBuffer.LOST);
    }

    @Test
    void nobodyListens_isOneLineThatSaysWhatToDo_exitCode1() throws IOException {
        String nobody = "127.0.0.1:" + TestPortAllocator.take();
        KvRun.Result result = run("get", "a", "--endpoints", nobody);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err().lines()).hasSize(1);
        assertThat(result.err())
                .contains("Connection refused")
                .contains("kv up")
                .containsOnlyOnce(nobody);
    }

    @Test
    void nobodyListens_atTheEndpointThatIsAsked_isNamedOnce() throws IOException {
        String nobody = "127.0.0.1:" + TestPortAllocator.take();

        assertThat(run("endpoint", "status", "--endpoints", nobody).err().strip())
                .endsWith("cannot get the status of " + nobody + ": Connection refused");
    }

    @Test
    void endpoint_thatIsTooSlow_namesTheOptionForMoreTime() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(run(
                                    "endpoint",
                                    "status",
                                    "--command-timeout=1s",
                                    "--dial-timeout=1s",
                                    "--endpoints=127.0.0.1:" + silent.getLocalPort())
                            .err())
                    .contains("give more time with --command-timeout");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "down",
                "status",
                "logs",
                "kill 1",
                "start all",
                "status --site b",
                "get a --site b",
                "up --site b"
            })
    void localCluster_thereIsNone_saysSo(String words) {
        KvRun.Result result = run(words.split(" "));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("there is no local cluster").contains("kv up");
        assertThat(directory).isEmptyDirectory();
        assertThat(result.err().lines()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "up",
                "down",
                "status",
                "logs",
                "kill",
                "start",
                "get",
                "put",
                "del",
                "ls",
                "history",
                "undo",
                "export",
                "import",
                "txn",
                "compact",
                "endpoint",
                "endpoint status",
                "endpoint health",
                "endpoint hashkv",
                "member list",
                "certs",
                "member add",
                "member remove",
                "member update",
                "member promote",
                "site status",
                "site follow",
                "site switch",
                "site promote",
                "site detach",
                "site verify",
                "site lost",
                "site replay",
                "site forget",
                "site share",
                "site unshare",
                "site cut",
                "site heal",
                "site accept-clock",
                "conflicts list",
                "conflicts show",
                "conflicts resolve",
                "upgrade finish",
                "lag",
                "shell",
                "check perf",
                "version",
                "completion"
            })
    @Tag("full")
    void help_ofEveryCommand_hasExamples(String command) {
        KvRun.Result result = run(("help " + command).split(" "));

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("Usage: kv " + command).contains("Examples:");
    }

    @Test
    void version_saysItsOwnAndTheApis() {
        assertThat(run("version").out()).matches("kv version: \\d+\\.\\d+\\.\\d+\\S*\nAPI version: 3\\.7\n");
    }

    @Test
    void version_ofACommandOfAnotherModule_isKvs() {
        assertThat(run("snapshot", "restore", "--version").out()).startsWith("kv version: ");
    }

    @Test
    @Tag("full")
    void completion_ofBash_isAScriptThatBashCanRead() throws Exception {
        Path script = directory.resolve("completion.bash");
        java.nio.file.Files.writeString(script, run("completion", "bash").out());

        Process bash =
                new ProcessBuilder("bash", "-n", script.toString()).inheritIO().start();

        assertThat(bash.waitFor()).isZero();
        assertThat(java.nio.file.Files.readString(script)).contains("hashkv").contains("--print-value-only");
    }
}
