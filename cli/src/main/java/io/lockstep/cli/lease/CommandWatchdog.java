package io.lockstep.cli.lease;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lockstep.cli.usage.CommandFailed;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;

/**
 * Stops a command as {@link ProcessTree} does, but after this process has been killed. A shell reads a pipe that only this
 * process holds open, so the kernel ends its input. The shell is not the command's parent, so the command keeps its terminal,
 * its standard input and its exit code.
 */
record CommandWatchdog(Process shell) implements AutoCloseable {
    /**
     * The shell ignores the signals that a terminal or a supervisor sends to the whole group. It does nothing if the command has
     * ended by itself. Each way to find the descendants covers for the other: small images lack pgrep, and only Linux has /proc.
     */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM; exec > /dev/null 2>&1
            tree() { [ $# = 0 ] || { printf '%s\\n' "$@"; tree $(pgrep -P "$(echo "$@" | tr ' ' ,)"); }; }
            marked() { grep -lzxF "$1" /proc/[0-9]*/environ | cut -d/ -f3; }
            read -r pid; read -r end
            [ -z "$pid" ] || kill -0 "$pid" || exit
            all=$(tree $pid $(marked "$1") | sort -u)
            kill $all; sleep "$2"; kill -9 $(tree $all $(marked "$1"))
            """;

    /**
     * Call this before the command starts. On Linux, the variable then finds a command whose id has not been passed on yet.
     *
     * @param variable NAME=VALUE that only the command and its descendants have
     * @param grace the time between SIGTERM and SIGKILL
     */
    static CommandWatchdog start(String variable, Duration grace) {
        String onePattern = variable.replace('\n', ' '); // grep would search for each line
        String seconds = Double.toString(grace.toMillis() / 1000.0);
        try {
            return new CommandWatchdog(new ProcessBuilder("/bin/sh", "-c", SCRIPT, "sh", onePattern, seconds).start());
        } catch (IOException noShell) {
            throw new CommandFailed(
                    "cannot start the shell that stops the command if kv dies: " + noShell.getMessage());
        }
    }

    /** Does not throw if somebody has killed the shell, because the command is running and must still be supervised. */
    void guard(Process command) {
        new PrintStream(shell.getOutputStream(), true, US_ASCII).println(command.pid());
    }

    @Override
    public void close() {
        shell.destroyForcibly().onExit().join();
    }
}
