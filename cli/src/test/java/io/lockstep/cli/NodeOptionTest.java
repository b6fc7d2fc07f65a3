package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which endpoint {@code --node} selects. No node runs, so the error names it. */
final class NodeOptionTest {
    private static final List<Integer> PORTS =
            Stream.generate(TestPortAllocator::take).limit(4).toList();

    @TempDir
    Path folder;

    private KvRun kv;

    @BeforeEach
    void describeTwoSites() throws IOException {
        new LocalClusterFile("b", PORTS.subList(3, 4))
                .write(Files.createDirectories(folder.resolve(".lockstep/sites/b")));
        new LocalClusterFile("a", PORTS.subList(0, 3)).write(folder.resolve(".lockstep"));
        kv = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", endpoint(1)), folder);
    }

    private static String endpoint(int index) {
        return "127.0.0.1:" + PORTS.get(index);
    }

    @ParameterizedTest
    @CsvSource({
        "get k --node 3, '', 2",
        "--node node3 member list, '', 2",
        "put k v --node=n1, '', 0",
        "get k --node 1 --site b, '', 3",
        "shell --node 3, get k, 2",
        "shell --node 3, get k --node 1, 0",
        "shell --node 3, get k --site b, 3",
        "shell --site b, get k --node 1, 3"
    })
    void node_byAnyName_isTheOnlyEndpoint(String line, String input, int index) {
        String error = kv.runWithInput(input + "\n", line.split(" ")).err();

        assertThat(IntStream.range(0, PORTS.size()).filter(each -> error.contains(endpoint(each))))
                .as(error)
                .containsExactly(index);
    }

    @ParameterizedTest
    @CsvSource({
        "get k --node 4, the cluster has nodes 1 to 3",
        "get k --node leader, \"kv status\" shows which one leads",
        "logs leader, no node leads",
        "logs --node 3, write \"kv logs NODE\"",
        "kill --node 3, write \"kv kill NODE\"",
        "pause 3, \"kv cut NODE\"",
        "stop 3, \"kv kill NODE\" stops one",
        "down 3, \"kv kill NODE\" stops one",
        "down --node 3, \"kv kill NODE\" stops one",
        "get k --node 0, the cluster has nodes 1 to 3",
        "get k --node 1 --endpoints a:1, --node and --endpoints both",
        "get k --node 1 --site c, say where with --endpoints",
        "snapshot save b.db --data-dir . --node 1, --node and --data-dir both",
        "recover . --node 1, --node selects a running cluster"
    })
    void node_unknownOrContradicted_isRefused(String line, String advice) {
        assertThat(kv.run(line.split(" ")).err()).contains(advice).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({
        "get k --node 3, kv start 3",
        "put k v --node node1 --site b, kv start node1 --site b",
        "get k --site b, kv start all --site b",
        "get k, kv up"
    })
    void advice_forAStoppedNode_startsThatNode(String line, String command) {
        assertThat(kv.run(line.split(" ")).err()).contains('"' + command + '"');
    }

    @ParameterizedTest
    @CsvSource({"status", "logs 3", "get k --node 3"})
    void command_inASubfolder_namesTheFolderOfTheCluster(String line) throws IOException {
        KvRun below = KvRun.in(Files.createDirectories(folder.resolve("src/main")));

        assertThat(below.run(line.split(" ")).err())
                .contains("run the command in " + folder + ",")
                .doesNotContain("kv up");
    }

    @Test
    void command_belowAnEmptyClusterFolder_ignoresClustersFurtherUp() throws IOException {
        Files.createDirectories(folder.resolve("other/.lockstep"));
        KvRun below = KvRun.in(Files.createDirectories(folder.resolve("other/src")));

        assertThat(below.run("logs", "3").err()).contains("kv up").doesNotContain("run the command in");
    }

    @Test
    void node_ofAnotherModulesCommand_becomesItsEndpoint() {
        Console console = KvRun.in(folder).console();
        List<String> words = new ArrayList<>(List.of("--site=b", "load", "--node", "1", "--mix", "get"));

        assertThat(ExternalModuleCommands.takeLocalEndpoints(words, console)).contains(endpoint(3));
        assertThat(words).containsExactly("load", "--mix", "get");
    }

    @Test
    void endpoints_ofAnExample_useTlsIfAVariableAsksForIt() {
        Console console = new KvRun(Map.of("ETCDCTL_INSECURE_TRANSPORT", "false"), folder).console();
        List<String> words = new ArrayList<>(List.of("bank", "--endpoints", "a:1,http://b:2"));

        assertThat(ExternalModuleCommands.takeEndpoints(words, console)).isEqualTo("https://a:1,http://b:2");
        assertThat(words).containsExactly("bank");
    }
}
