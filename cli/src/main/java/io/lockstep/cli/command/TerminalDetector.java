package io.lockstep.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects whether this process's standard streams are terminals or pipes. */
public final class TerminalDetector {
    private TerminalDetector() {}

    /**
     * Installs a {@link StatusLine} as standard error if it is a terminal. This affects other modules' commands too.
     */
    public static void prepare() {
        if (showsProgress()) {
            StatusLine line = new StatusLine(System.err);
            System.setErr(line);
            if (Boolean.getBoolean("kv.shown")) {
                System.setOut(line.sharedWith(System.out));
            }
        }
    }

    /** Progress is hidden in a pipeline, because the next program, such as a pager, writes to the same terminal. */
    private static boolean showsProgress() {
        if ("dumb".equals(System.getenv("TERM"))) {
            return false;
        }
        if (Boolean.getBoolean("kv.terminal")) {
            return true;
        }
        String errors = target(2);
        return (errors.startsWith("/dev/pts/") || errors.startsWith("/dev/tty")) && !isPiped();
    }

    /** Whether another program reads the console's output. */
    static boolean isPiped(Console console) {
        return console.out() == System.out && isPiped();
    }

    private static boolean isPiped() {
        String output = target(1);
        return output.startsWith("pipe:") || output.startsWith("socket:");
    }

    /** Returns what the file descriptor refers to, or an empty string on a system without /proc. */
    private static String target(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd", Integer.toString(descriptor)))
                    .toString();
        } catch (IOException noProc) {
            return "";
        }
    }
}
