package io.lockstep.cli.usage;

/** Ends a command with an exit code. The message is the one line that the user sees. */
public final class CommandFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public static final int DONE = 0;
    /** The arguments were valid, but the command failed. */
    public static final int FAILED = 1;
    /** The arguments were invalid. */
    public static final int USAGE = 2;
    /** Ctrl-C interrupted the command. Shells report SIGINT like this. */
    public static final int INTERRUPTED = 130;
    /** The next program in the pipe has stopped reading, as {@code head} does. Shells report SIGPIPE like this. */
    public static final int BROKEN_PIPE = 141;

    private final int exitCode;

    public CommandFailed(String message) {
        this(message, FAILED);
    }

    private CommandFailed(String message, int exitCode) {
        super(message, null, false, false);
        this.exitCode = exitCode;
    }

    public static CommandFailed usage(String message) {
        return new CommandFailed(message, USAGE);
    }

    public CommandFailed reworded(String message) {
        return new CommandFailed(message, exitCode);
    }

    public int exitCode() {
        return exitCode;
    }
}
