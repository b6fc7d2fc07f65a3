package io.lockstep.jepsen.run;

import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.harness.process.ProcessTree;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** One copy of the program, or the check, with the thread that reads its output. */
final class RunningProgram {
    /** How long to wait for the rest of the output. A process that can't be killed may keep the pipe open. */
    private static final Duration LAST_OUTPUT = Duration.ofSeconds(20);

    private final String name;
    private final ProcessTree processes;
    private final ProgramOutput output;
    private final long originNanos;
    private final CompletableFuture<Double> endSeconds;
    private final BackgroundThreadGroup reader = new BackgroundThreadGroup();
    private OptionalInt exitCode = OptionalInt.empty();

    RunningProgram(String name, ProcessTree processes, ProgramOutput output, long originNanos) {
        this.name = name;
        this.processes = processes;
        this.output = output;
        this.originNanos = originNanos;
        this.endSeconds = processes.root().onExit().thenApply(ended -> seconds());
        reader.start("output of " + name, this::read);
    }

    private double seconds() {
        return (System.nanoTime() - originNanos) / 1e9;
    }

    private void read() {
        char[] buffer = new char[8192];
        try (Reader in = new InputStreamReader(processes.output(), StandardCharsets.UTF_8)) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                output.append(buffer, count, seconds());
            }
        } catch (IOException closed) {
            // The JVM closes the pipe when the process has ended.
        } finally {
            output.finish();
        }
    }

    /** Waits until all have exited or the time is up, and then kills every process that is left of them. */
    static List<ProgramExit> awaitAll(List<RunningProgram> all, Duration limit) {
        Wait.until(
                limit,
                20,
                () -> all.stream().noneMatch(each -> each.processes.root().isAlive()));
        // Read all codes first, because killing one copy may let another one exit.
        for (RunningProgram each : all) {
            Process root = each.processes.root();
            each.exitCode = root.isAlive() ? OptionalInt.empty() : OptionalInt.of(root.exitValue());
        }
        all.forEach(each -> each.processes.kill());
        return all.stream().map(RunningProgram::exit).toList();
    }

    private ProgramExit exit() {
        double ended = endSeconds.getNow(seconds());
        reader.join(System.nanoTime() + LAST_OUTPUT.toNanos());
        return new ProgramExit(name, ended, exitCode, output.lines());
    }
}
