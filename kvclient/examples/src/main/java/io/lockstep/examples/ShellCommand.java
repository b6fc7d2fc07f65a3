package io.lockstep.examples;

import java.io.IOException;
import java.util.concurrent.CancellationException;

/** Runs the command of {@code --lose} in a shell, and discards its standard output. */
record ShellCommand(String command) implements Runnable {
    @Override
    public void run() {
        try {
            Process process = new ProcessBuilder("sh", "-c", command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            int exitCode = process.waitFor();
            if (exitCode != 0) {
                throw new IllegalArgumentException("--lose \"" + command + "\" ended with exit code " + exitCode);
            }
        } catch (IOException noShell) {
            throw new IllegalArgumentException(
                    "--lose \"" + command + "\" can't be run: " + noShell.getMessage(), noShell);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
    }
}
