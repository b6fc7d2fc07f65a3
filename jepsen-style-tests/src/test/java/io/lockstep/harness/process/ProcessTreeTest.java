package io.lockstep.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("full")
final class ProcessTreeTest {
    /** Prints the ids of the shell, a child, and a daemon without the shell's session and environment. */
    private static final String FAMILY =
            "echo $$; sleep 300 & echo $!; (env -i setsid sh -c 'echo $$; exec sleep 300' &); wait";

    @TempDir
    Path folder;

    @AfterEach
    void killAll() {
        ProcessTree.killAll(folder);
    }

    @Test
    void signals_reachChildrenAndDaemons_butNoOtherTree() throws IOException {
        ProcessTree tree = start(folder);
        List<String> pids = pids(tree);
        List<String> others = pids(start(folder));

        assertThat(tree.pause()).isTrue();
        assertThat(Wait.until(Duration.ofSeconds(30), 5, () -> states(pids).equals("TTT")))
                .isTrue();
        assertThat(tree.resume()).isTrue();
        assertThat(states(pids)).matches("[RSD]{3}");
        tree.kill();
        assertThat(states(pids)).isEqualTo("ZZZ");
        assertThat(states(others)).matches("[RSD]{3}");
    }

    @Test
    void removalOfTheRun_knowingOnlyItsFolder_killsAPausedTree() throws IOException {
        RunResources run = RunResources.claim();
        ProcessTree tree = start(run.path());
        try {
            List<String> pids = pids(tree);
            tree.pause();
            run.remove();
            assertThat(states(pids)).isEqualTo("ZZZ");
        } finally {
            tree.kill();
        }
    }

    @Test
    void output_ofAChildThatOutlivesTheCommand_isComplete() throws Exception {
        ProcessTree tree = new ProcessTree(
                new ProcessBuilder("sh", "-c", "for n in 1 2 3; do sleep 0.1; echo $n >&2; done &"), folder);
        tree.root().waitFor();

        assertThat(tree.output()).hasContent("1\n2\n3\n");
    }

    private static ProcessTree start(Path runFolder) throws IOException {
        return new ProcessTree(new ProcessBuilder("sh", "-c", FAMILY), runFolder);
    }

    private static List<String> pids(ProcessTree tree) {
        return new BufferedReader(new InputStreamReader(tree.output(), StandardCharsets.UTF_8))
                .lines()
                .limit(3)
                .toList();
    }

    private static String states(List<String> pids) {
        StringBuilder states = new StringBuilder();
        for (String pid : pids) {
            try {
                String stat = Files.readString(Path.of("/proc", pid, "stat"));
                states.append(stat.charAt(stat.lastIndexOf(')') + 2));
            } catch (IOException gone) {
                states.append('Z');
            }
        }
        return states.toString().replace('X', 'Z');
    }
}
