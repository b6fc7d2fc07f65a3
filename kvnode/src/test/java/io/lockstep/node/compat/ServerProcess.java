package io.lockstep.node.compat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A server in a process of its own; closing it kills the process by its pid. */
record ServerProcess(String label, Process process, ServerLocation location, Thread killAtExit) implements Server {
    private static final int LOG_TAIL_LINES = 30;

    static ServerProcess launch(String label, ServerLocation location, List<String> command) {
        try {
            Process process = new ProcessBuilder(command)
                    .directory(location.directory().toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log(location).toFile())
                    .start();
            Thread killAtExit = new Thread(process::destroyForcibly);
            Runtime.getRuntime().addShutdownHook(killAtExit);
            return new ServerProcess(label, process, location, killAtExit);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path log(ServerLocation location) {
        return location.directory().resolve("log");
    }

    @Override
    public int clientPort() {
        return location.clientPort();
    }

    @Override
    public void requireAlive() {
        if (!process.isAlive()) {
            throw new IllegalStateException(
                    label + " ended with exit code " + process.exitValue() + "; its log ends with:\n" + logTail());
        }
    }

    private String logTail() {
        try (Stream<String> lines = Files.lines(log(location), StandardCharsets.ISO_8859_1)) {
            List<String> all = lines.toList();
            return String.join("\n", all.subList(Math.max(0, all.size() - LOG_TAIL_LINES), all.size()));
        } catch (IOException e) {
            return "(no log: " + e.getMessage() + ")";
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(20, TimeUnit.SECONDS);
            Runtime.getRuntime().removeShutdownHook(killAtExit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        location.remove();
    }
}
