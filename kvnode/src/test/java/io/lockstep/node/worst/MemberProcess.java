package io.lockstep.node.worst;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import io.lockstep.node.base.admission.MemoryPlan;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A child JVM with the smallest member's memory. It runs the inputs whose names it reads, and ends at a failure. */
final class MemberProcess implements AutoCloseable {
    private static final int LIMIT_MIB = (int) (MemoryPlan.SMALLEST.limitBytes() >> 20);

    /** Starts Java as {@code bin/kv} does. Its arguments are the checkout, the limit and the command. */
    private static final String AS_LAUNCHER = """
    . "$0/kvnode/src/main/resources/io/lockstep/node/base/admission/memory-sizes.properties"
    . "$0/dist/src/main/lib/memory-plan.sh"
    plan_memory "-XX:MaxRAM=$1m"
    java=$2
    shift 2
    exec "$java" "@$0/cli/src/main/conf/node.jvm" $planned $planned_heap "$@"
    """;

    /** What a busy node holds besides its state: the log's entries, requests and responses. Ballast stands in for it. */
    private static final int NODE_HEAP_MIB = 64;

    /** The same outside the heap: direct buffers, more threads, and the optimising compiler. */
    private static final int NODE_NATIVE_MIB = 96;

    private static final List<String> FAIL_IF_THRASHING = List.of("-XX:GCTimeLimit=80", "-XX:GCHeapFreeLimit=5");
    private static final String PASSED = "passed";
    private static final String AFTER_CRASHED_THREAD = "-+ +P R O C E S S";

    private final Process process;
    private final Path log;
    private final boolean startsNodes;

    MemberProcess(Path directory, boolean full, boolean startsNodes) throws IOException {
        List<String> options = new ArrayList<>(full ? FAIL_IF_THRASHING : scaledDown(startsNodes));
        options.addAll(List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:+CrashOnOutOfMemoryError",
                "-XX:-HeapDumpOnOutOfMemoryError",
                "-XX:-CreateCoredumpOnCrash",
                "-XX:+ErrorFileToStderr",
                "-XX:+DisplayVMOutputToStderr",
                "-Djava.io.tmpdir=" + directory,
                "-D" + Sizes.FULL_PROPERTY + "=" + full));
        this.startsNodes = startsNodes;
        this.log = directory.resolve("log");
        ProcessBuilder child = java(options, MemberProcess.class, List.of());
        if (full) {
            child.command()
                    .addAll(
                            0,
                            List.of(
                                    "sh",
                                    "-c",
                                    AS_LAUNCHER,
                                    Path.of("..").toRealPath().toString(),
                                    Integer.toString(LIMIT_MIB)));
        }
        this.process =
                child.directory(directory.toFile()).redirectError(log.toFile()).start();
    }

    /** The heap shrinks less than the inputs, since classes and buffers take 15 MiB of it, and more in a whole node. */
    private static List<String> scaledDown(boolean startsNodes) {
        return List.of(
                startsNodes ? "-Xmx64m" : "-Xmx28m",
                "-Dlockstep.memory.limitMiB=" + LIMIT_MIB,
                "-Dlockstep.memory.storageMiB=16",
                "-XX:+UseSerialGC");
    }

    static ProcessBuilder java(List<String> options, Class<?> main, List<String> arguments) {
        List<String> command = new ArrayList<>(options);
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    boolean canRun(WorstInput input) {
        return process.isAlive() && startsNodes == input.startsNode();
    }

    /** Runs the input, and prints its rows of the table. */
    void run(WorstInput input) throws IOException, InterruptedException {
        process.outputWriter().append(input.name()).append('\n').flush();
        String last = "";
        for (String row; (row = process.inputReader().readLine()) != null; ) {
            if (row.equals(PASSED)) {
                return;
            }
            if (row.startsWith("|")) {
                last = row;
                System.out.println(row);
            }
        }
        throw new AssertionError(input.name() + " ended with exit code " + process.waitFor() + " at: " + last + "\n"
                + Files.readString(log, StandardCharsets.ISO_8859_1).split(AFTER_CRASHED_THREAD)[0]);
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] arguments) {
        PrintStream table = System.out;
        System.setOut(System.err);
        try (BufferedReader names = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String name; (name = names.readLine()) != null; ) {
                runHere(WorstInputs.byName().get(name), table);
                table.printf("%n%s%n", PASSED);
            }
        } catch (Throwable failure) {
            System.err.print(Throwables.getStackTraceAsString(failure));
            Runtime.getRuntime().halt(1);
        }
    }

    private static void runHere(WorstInput input, PrintStream table) throws Throwable {
        byte[][] ballast = new byte[Sizes.FULL && !input.startsNode() ? NODE_HEAP_MIB : 0][1 << 20];
        MemoryPeaks peaks = new MemoryPeaks(input.name(), table, (long) ballast.length << 20);
        try (SmallestMember member = new SmallestMember(Files.createTempDirectory("member"), peaks)) {
            input.script().accept(member);
            assertThat(WorstInputs.kindsOf(input.name()))
                    .as("the commands to measure")
                    .isSubsetOf(member.measuredKinds);
        } finally {
            Reference.reachabilityFence(ballast);
        }
        assertThat(peaks.maxResidentMib())
                .as("RssAnon in MiB")
                .isLessThan(LIMIT_MIB - (input.startsNode() ? 0 : NODE_NATIVE_MIB));
    }
}
