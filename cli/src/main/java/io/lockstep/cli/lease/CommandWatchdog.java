package io.lockstep.cli.lease;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lockstep.cli.usage.CommandFailed;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;

/**
 * Stops a command with its descendants, since a shell script passes no signal on to the programs that do its work. A shell
 * does that when its input ends. Only this process holds that pipe open, so the command also stops if this process is killed.
 * The shell is not the command's parent, so the command keeps its terminal, its standard input and its exit code.
 */
record CommandWatchdog(Process shell) implements AutoCloseable {
    /**
     * The shell ignores the signals that a terminal or a supervisor sends to the whole group. It lists the processes before
     * the first signal, because one whose parent has ended is no descendant. Small images lack pgrep, and only Linux has
     * /proc, where the variable also finds the orphans.
     */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM; exec > /dev/null 2>&1
            in_proc() { grep -lxE "PPid:.($(echo "$1" | tr , '|'))" /proc/[0-9]*/status | cut -d/ -f3; }
            tree() { [ $# = 0 ] || { printf '%s\\n' "$@"; ids=$(echo "$@" | tr ' ' ,); tree $(pgrep -P $ids || in_proc $ids); }; }
            marked() { grep -lzxF "$1" /proc/[0-9]*/environ | cut -d/ -f3; }
            any_runs() { for each; do kill -0 "$each" && return; done; false; }
            read -r pid; read -r end
            sleep "$2" & grace=$!
            all=$(tree $pid $(marked "$1") | sort -u)
            kill $all
            while any_runs $all && any_runs $grace; do sleep 0.02; done
            kill -9 $grace $(tree $all $(marked "$1"))
            """;

    /** In a session of its own, the shell survives a SIGKILL for this process's group. macOS has no setsid. */
    private static final String DETACHED = "exec $(command -v setsid) /bin/sh -c \"$0\" sh \"$@\"";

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
            return new CommandWatchdog(
                    new ProcessBuilder("/bin/sh", "-c", DETACHED, SCRIPT, onePattern, seconds).start());
        } catch (IOException noShell) {
            throw new CommandFailed(
                    "cannot start the shell that stops the command if kv dies: " + noShell.getMessage());
        }
    }

    /** Does not throw if somebody has killed the shell, because the command is running and must still be supervised. */
    void guard(Process command) {
        input().println(command.pid());
    }

    /** Sends SIGTERM, and SIGKILL to what is left after the grace period. Blocks until then. */
    void stop(Process command) {
        input().close();
        shell.onExit().join();
        command.destroyForcibly(); // in case somebody has killed the shell
    }

    private PrintStream input() {
        return new PrintStream(shell.getOutputStream(), true, US_ASCII);
    }

    @Override
    public void close() {
        shell.destroyForcibly().onExit().join();
    }
}
