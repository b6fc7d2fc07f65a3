package io.lockstep.cli.lease;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.command.InterruptibleWait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Stops a process with its descendants, since a shell script passes no signal on to the programs that do its work. */
final class ProcessTree {
    private ProcessTree() {}

    /**
     * Sends SIGTERM, and SIGKILL to what is left after the grace period.
     *
     * @param variable NAME=VALUE that only this tree has. On Linux it also finds the processes whose parent has ended
     */
    static void stop(Process root, String variable, Duration grace) {
        long killNanos = System.nanoTime() + grace.toNanos();
        // List them first: a process whose parent has ended is no descendant any more.
        List<ProcessHandle> all = withDescendants(Stream.concat(
                        Stream.of(root.toHandle()), ProcessHandle.allProcesses().filter(each -> has(each, variable)))
                .toList());
        all.forEach(ProcessHandle::destroy);
        try {
            InterruptibleWait.await(CompletableFuture.allOf(
                            all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                    .completeOnTimeout(null, killNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
        } finally {
            withDescendants(all).forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static boolean has(ProcessHandle process, String variable) {
        try {
            byte[] variables = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/environ"));
            return List.of(new String(variables, UTF_8).split("\0")).contains(variable);
        } catch (IOException endedOrForeign) {
            return false;
        }
    }

    private static List<ProcessHandle> withDescendants(List<ProcessHandle> roots) {
        return roots.stream()
                .filter(ProcessHandle::isAlive)
                .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
                .distinct()
                .toList();
    }
}
