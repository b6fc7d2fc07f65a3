package io.lockstep.harness.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Removes this JVM's nodes, namespaces and data after {@code kill -9}, which runs no shutdown hook. A shell waits for
 * the end of a pipe that only this JVM holds, and then runs {@link #main}. It has its own session, so a signal to the
 * whole process group misses it.
 */
public final class OrphanedRunCleaner implements AutoCloseable {
    private final Process shell;

    public OrphanedRunCleaner() throws IOException {
        List<String> command = new ArrayList<>(List.of("setsid", "sh", "-c", "read -r _; exec \"$@\"", "janitor"));
        command.addAll(ChildJvmCommand.command(
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                "-cp",
                System.getProperty("java.class.path"),
                OrphanedRunCleaner.class.getName(),
                RunResources.self()));
        shell = Shell.process(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** @param arguments the owner of the runs to remove */
    public static void main(String[] arguments) throws IOException {
        RunResources.sweep(Set.of(arguments));
    }

    /** Ends the shell before it has removed anything. */
    @Override
    public void close() {
        try {
            shell.destroyForcibly().waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
