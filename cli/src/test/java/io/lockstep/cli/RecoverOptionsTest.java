package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.datadir.restore.BackupCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The pairs of options of {@code kv recover} and {@code kv snapshot}. {@code RecoverTest} has those that need data. */
final class RecoverOptionsTest {
    @TempDir
    Path folder;

    @Test
    void recover_pairsThatCannotBothTakeEffect_areRefused() throws IOException {
        Files.writeString(folder.resolve("n1.yaml"), "name: n1\n");
        String offline = "recovers stopped members";
        String report = "can't be combined with --report";
        new OptionPairs("recover", """
                        --config-file n1.yaml | --other-endpoints: OFFLINE | --at: --at needs --archive | --run: --run needs --archive
                        --data-dir data       | --other-user: OFFLINE | --archive-key-file: --archive-key-file needs --archive
                        --initial-advertise-peer-urls http://127.0.0.1:1 | --yes .: name its directory with --data-dir
                        --report n1.report    | --lost: REPORT | --archive: REPORT | --at: REPORT | --run: REPORT | --archive-key-file: REPORT
                        --lost n2             | --other-cacert: OFFLINE
                        --save .
                        --dry-run
                        --yes
                        --archive kept        | --other-cert: OFFLINE | --data-dir: --archive needs --at
                        --archive-key-file key
                        --run 1f9e03ab
                        --at latest           | --other-key: OFFLINE
                        --other-endpoints 127.0.0.1:1
                        --other-user ada:x
                        --other-cacert ca.crt
                        --other-cert ada.crt
                        --other-key ada.key
                        --write-out json      | --dry-run: prints only text
                        --hex                 | --dry-run: prints only text
                        """.replace("OFFLINE", offline).replace("REPORT", report)).check(folder);
    }

    @Test
    void save_pairsThatCannotBothTakeEffect_areRefused() {
        new OptionPairs("snapshot save b.db", """
                        --data-dir data | --archive --at latest: both name the data | --at: needs --archive | --run: needs --archive
                        --archive kept  | --run: --archive needs --at
                        --archive-key-file key | --data-dir: needs --archive
                        --run 1f9e03ab
                        --at latest
                        --consistency stale | --data-dir: choose one | --archive --at latest: choose one
                        --format etcd
                        --write-out json
                        --hex
                        """).check(folder);
    }

    @Test
    void import_withAnOutputFormat_isRefused() {
        new OptionPairs("snapshot import b.db", """
                        --write-out json | --hex: has no effect
                        --hex
                        """).check(folder);
    }

    @Test
    void runningCluster_togetherWithStoredData_isRefused() {
        for (String line : List.of(
                "recover b.db --data-dir data --endpoints 127.0.0.1:1",
                "recover . --site b",
                "snapshot save b.db --data-dir data --endpoints 127.0.0.1:1",
                "snapshot save b.db --archive kept --at latest --site b")) {
            KvRun.Result result = new KvRun(Map.of(), folder).run(line.split(" "));
            assertThat(result.err()).as(line).containsPattern("kv: --(endpoints|site) .*(choose one|give one of them)");
            assertThat(result.exitCode()).isEqualTo(2);
        }
    }

    /** These two commands print to the process's own streams, so only their exit codes are seen here. */
    @Test
    void restoreAndStatus_pairsThatCannotBothTakeEffect_areRefused() {
        assertThat(optionsOf("status")).containsExactly("--write-out");
        new OptionPairs("snapshot restore " + folder.resolve("b.db"), """
                        --name n1 | --initial-cluster REFUSED
                        --data-dir DIR
                        --initial-cluster default=http://127.0.0.1:1 | --initial-advertise-peer-urls REFUSED
                        --initial-advertise-peer-urls http://127.0.0.1:2
                        --listen-peer-urls http://0.0.0.0:1
                        --initial-cluster-token t
                        --quota-backend-bytes 100000
                        --config-file n1.yaml
                        --bump-revision 5 | --follow --mark-compacted REFUSED | --skip-hash-check REFUSED
                        --mark-compacted  | --follow REFUSED
                        --skip-hash-check
                        --follow 127.0.0.1:3
                        --discovery-srv example.test
                        """.replace(
                                "REFUSED", "--data-dir " + folder.resolve("new") + ": "))
                .check(folder, optionsOf("restore"));
    }

    private static List<String> optionsOf(String command) {
        return new CommandLine(new BackupCommands())
                .getSubcommands().get(command).getCommandSpec().options().stream()
                        .filter(option -> !option.usageHelp() && !option.versionHelp())
                        .map(OptionSpec::longestName)
                        .toList();
    }
}
