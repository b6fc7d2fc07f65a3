package io.lockstep.cli.lease;

import io.lockstep.cli.command.Waiting;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Stops a process with its descendants, since a shell script passes no signal on to the programs that do its work. */
final class ProcessTree {
    /** Short, because the lock's next holder may already run. */
    static final int GRACE_SECONDS = 2;

    private ProcessTree() {}

    /** Sends SIGTERM, and SIGKILL to what is left after the grace period. */
    static void stop(Process root) {
        // List them first: a process whose parent has ended is no descendant any more.
        List<ProcessHandle> all = withDescendants(List.of(root.toHandle()));
        all.forEach(ProcessHandle::destroy);
        try {
            Waiting.on(CompletableFuture.allOf(
                            all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                    .completeOnTimeout(null, GRACE_SECONDS, TimeUnit.SECONDS));
        } finally {
            withDescendants(all).forEach(ProcessHandle::destroyForcibly);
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
