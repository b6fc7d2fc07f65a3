package io.lockstep.cli.command;

/** Acts on whether this process's standard streams are terminals or pipes. The launcher reports that, since the JVM can't tell. */
public final class TerminalDetector {
    private TerminalDetector() {}

    /**
     * Installs a {@link StatusLine} as standard error if it is a terminal. This affects other modules' commands too.
     */
    public static void prepare() {
        // Progress is hidden in a pipeline, because the next program, such as a pager, writes to the same terminal.
        if (Boolean.getBoolean("kv.errorsShown")
                && !Boolean.getBoolean("kv.piped")
                && !"dumb".equals(System.getenv("TERM"))) {
            StatusLine line = new StatusLine(System.err);
            System.setErr(line);
            if (Boolean.getBoolean("kv.shown")) {
                System.setOut(line.sharedWith(System.out));
            }
        }
    }

    /** Whether another program reads the console's output. */
    static boolean isPiped(Console console) {
        return console.out() == System.out && Boolean.getBoolean("kv.piped");
    }
}
