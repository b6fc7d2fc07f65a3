package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.process.ChildJvmCommand;
import io.lockstep.harness.process.ServerProcess;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.JepsenCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends signals to the real command. Its servers are scripts that never become ready, which saves their CPU time. */
@Tag("full")
final class InterruptedRunTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void test_terminatedOrKilled_namesItsHistoryAndLeavesNoProcess(boolean killed) throws Exception {
        ServerProcess test = start();
        List<Long> processes;
        try {
            assertThat(test.awaitReady(() -> started().size() == 3, TIMEOUT))
                    .as(test.logTail())
                    .isTrue();
            processes = test.pids();
            assertThat(killed ? test.kill() : test.stop(TIMEOUT)).isTrue();
        } finally {
            test.stop(TIMEOUT);
        }

        assertThat(Wait.until(TIMEOUT, 50, () -> processes.stream().noneMatch(InterruptedRunTest::runs)))
                .as("all processes have ended")
                .isTrue();
        Matcher named = Pattern.compile(killed ? "history: (.*)" : "interrupted.* is in (.*)")
                .matcher(test.logTail());
        assertThat(named.find()).as(test.logTail()).isTrue();
        assertThat(HistoryFile.read(Path.of(named.group(1))).isUnfinished()).isTrue();
        assertThat(started()).as("the user's variables at the servers").containsOnly("unset");
    }

    private ServerProcess start() throws IOException {
        Files.createFile(folder.resolve("started"));
        Shell.run("mkfifo", folder.resolve("silent").toString());
        Path server = Files.writeString(folder.resolve("server"), """
                #!/bin/sh
                echo "${LOCKSTEP_JVM_OPTIONS-unset}" >> "${0%/*}/started"
                read -r _ < "${0%/*}/silent"
                """);
        assertThat(server.toFile().setExecutable(true)).isTrue();
        ProcessBuilder command = new ProcessBuilder(ChildJvmCommand.command(
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                JepsenCommand.class.getName(),
                "test",
                "--relays",
                "--server-path=" + server,
                "--results=" + folder));
        command.environment().put("LOCKSTEP_JVM_OPTIONS", "-Xmx2g");
        return ServerProcess.start(command, folder.resolve("output"));
    }

    private List<String> started() throws IOException {
        return Files.readAllLines(folder.resolve("started"));
    }

    /** In a container, an orphan may stay a zombie, which counts as alive but has no program. */
    private static boolean runs(long pid) {
        return Files.exists(Path.of("/proc/" + pid + "/exe"));
    }
}
