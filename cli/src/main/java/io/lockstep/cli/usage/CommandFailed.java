package io.lockstep.cli.usage;

/** Ends a command with an exit code. The message is the one line that the user sees. */
public final class CommandFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public static final int DONE = 0;
    /** The arguments were valid, but the command failed. */
    public static final int FAILED = 1;
    /** The arguments were invalid. */
    public static final int USAGE = 2;
    /**
     * Nothing was done, because another client holds the lock or has changed the key. This is {@code EX_TEMPFAIL} of
     * sysexits.h, which the command of {@code kv lock} is unlikely to return itself.
     */
    public static final int CONFLICT = 75;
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

    public static CommandFailed conflict(String message) {
        return new CommandFailed(message, CONFLICT);
    }

    public CommandFailed reworded(String message) {
        return new CommandFailed(message, exitCode);
    }

    public int exitCode() {
        return exitCode;
    }
}
