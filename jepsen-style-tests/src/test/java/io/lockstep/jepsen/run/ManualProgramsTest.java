package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.proto.text.ShellQuoting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's examples of the mutex, the latch, the queue, the replica and the scheduler as a service under
 * {@code kv jepsen run}. Their code comes from the pages, and only the scheduler's endpoints are replaced.
 */
@Tag("full")
@Timeout(3_600)
final class ManualProgramsTest {
    private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Path TEMPLATE = Path.of("src/test/resources/manual/ManualPrograms.template");

    @TempDir
    Path folder;

    @Test
    void examples_asPrinted_compile() throws IOException {
        compile(program());
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void examples_underTheDefaultFaults_areValid() throws IOException {
        String faults = FaultKind.format(ProgramOptions.defaultFaults(true, true));

        RunResult run = run(program(), faults, 3, Integer.getInteger("manual.seconds", 240));

        assertThat(run.verdict()).as(TextReport.conclusion(run)).isEqualTo(Verdict.VALID);
    }

    /** Shows that the check can fail. The pause makes sure that a fault hits a holder between its read and its write. */
    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void examples_withoutTheirFences_areInvalid() throws IOException {
        String unfenced = program()
                .replaceAll(
                        "(Txn \\w+ = )Txn\\.when\\((mutex\\.held|term\\.leads)\\(\\)\\)\\.then",
                        "pause(1000); $1Txn.of");

        RunResult run = run(unfenced, "pause-copy", 1, 120);

        assertThat(TextReport.conclusion(run)).contains("increments", "verdict: INVALID");
    }

    private static String program() throws IOException {
        String latch = block("java-locks.md", "keys.latch(");
        int task = latch.indexOf("// In a scheduled task");
        String queue = block("java-queues.md", ".worker(");
        int stop = queue.indexOf("worker.stop();");
        String replica = block("java-client.md", "keys.replica(");
        return Files.readString(TEMPLATE)
                .replace("{{MUTEX}}", block("java-locks.md", "keys.mutex("))
                .replace("{{LATCH_START}}", latch.substring(0, task))
                .replace("{{LATCH_TASK}}", latch.substring(task))
                .replace("{{WORKER_START}}", queue.substring(0, stop))
                .replace("{{WORKER_STOP}}", queue.substring(stop))
                .replace("{{REPLICA_OPEN}}", replica.substring(0, replica.lastIndexOf('}')));
    }

    private static String block(String page, String part) throws IOException {
        return BLOCK.matcher(Files.readString(Path.of("../docs/use", page)))
                .results()
                .map(block -> block.group(1))
                .filter(code -> code.contains(part))
                .findFirst()
                .orElseThrow(() -> new AssertionError(page + " has no example with " + part));
    }

    private void compile(String program) throws IOException {
        String scheduler = block("java-client.md", "class Scheduler")
                .replace("\"127.0.0.1:2379\"", "System.getenv(\"LOCKSTEP_ENDPOINTS\")");
        assertThat(scheduler).doesNotContain("127.0.0.1");
        String[] arguments = {
            "-proc:none",
            Files.writeString(folder.resolve("ManualPrograms.java"), program).toString(),
            Files.writeString(folder.resolve("Scheduler.java"), scheduler).toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
    }

    private RunResult run(String program, String faults, int nodes, int seconds) throws IOException {
        compile(program);
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                folder + File.pathSeparator + System.getProperty("java.class.path"),
                "ManualPrograms");
        String check = command.stream().map(ShellQuoting::of).collect(Collectors.joining(" ", "", " check"));
        return ProgramRunTest.run(new ProgramOptions(
                ProgramRunTest.options(folder, faults, 600, nodes), command, 3, check, Duration.ofSeconds(seconds)));
    }
}
