package io.lockstep.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What this process's standard streams are connected to. */
public final class StandardStreams {
    private StandardStreams() {}

    /** Gives standard error a {@link StatusLine} if it can show one. Also for the commands of other modules. */
    public static void prepare() {
        if (showsProgress()) {
            StatusLine line = new StatusLine(System.err);
            System.setErr(line);
            if (Boolean.getBoolean("kv.shown")) {
                System.setOut(line.sharedWith(System.out));
            }
        }
    }

    /** Never in a pipe: the next program there, such as a pager, writes to the same terminal. */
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

    /** Empty on a system without /proc. */
    private static String target(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd", Integer.toString(descriptor)))
                    .toString();
        } catch (IOException noProc) {
            return "";
        }
    }
}
