package io.lockstep.node.boot.process;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of Java's optimising JIT compiler on Linux. It needs some 20 s of CPU time from a node's first
 * moment on, and the start and the calls would otherwise wait for it on a small machine.
 *
 * <p>Java's own flags would also lower the priority of the quick compiler, whose work is urgent. The lowest priority is
 * no better: the node then stalls while it waits for a compiler thread that gets no CPU time.
 */
final class JitCompilerPriority {
    private static final Path THREADS = Path.of("/proc/self/task");
    private static final int NICER_BY = 10;
    private static final int NICEST = 19;

    /** The index of the nice value in a thread's {@code stat} file, counted from the field after its name. */
    private static final int NICE_FIELD = 16;

    private JitCompilerPriority() {}

    /** Does not block. {@code node.jvm} makes Java start all compiler threads at once, so one scan finds them all.
     *
     * @return logs a failure; run it once the log is configured
     */
    static Runnable lower() {
        CompletableFuture<String> trouble = new CompletableFuture<>();
        if (Files.isDirectory(THREADS)) {
            DaemonThreads.newThread(() -> renice(trouble), "lockstep-compiler-priority")
                    .start();
        }
        return () -> {
            trouble.thenAccept(why -> LoggerFactory.getLogger(JitCompilerPriority.class)
                    .info("Java's compiler keeps its priority, so the first calls may be slower: {}", why));
        };
    }

    private static void renice(CompletableFuture<String> trouble) {
        try {
            List<String> arguments = arguments(THREADS);
            if (!arguments.isEmpty()) {
                arguments.add(0, "renice");
                int exitCode = new ProcessBuilder(arguments)
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start()
                        .waitFor();
                if (exitCode != 0) {
                    throw new IOException("renice exited with " + exitCode);
                }
            }
        } catch (IOException e) {
            trouble.complete(ExceptionMessages.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the arguments of {@code renice}, in the form that BusyBox knows too; none without such threads. */
    static List<String> arguments(Path threads) throws IOException {
        List<String> arguments = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
            for (Path thread : all) {
                String stat = statOf(thread);
                if (stat.contains(" (C2 Compiler")) {
                    if (arguments.isEmpty()) {
                        int nice = Integer.parseInt(
                                stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
                        arguments.addAll(List.of(
                                Integer.toString(Math.max(0, Math.min(NICEST, nice + NICER_BY))), "-p"));
                    }
                    arguments.add(String.valueOf(thread.getFileName()));
                }
            }
        }
        return arguments;
    }

    private static String statOf(Path thread) {
        try {
            return Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }
}
