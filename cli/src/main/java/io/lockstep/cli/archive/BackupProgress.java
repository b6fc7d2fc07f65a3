package io.lockstep.cli.archive;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Progress;
import io.lockstep.node.datadir.backup.ReadListener;
import io.lockstep.node.datadir.restore.BackupCommands;

/** Shows the progress and the warnings of the server's code for backups and archives. */
public final class BackupProgress implements ReadListener {
    private final Progress progress;
    private final Console console;
    private String step = "";

    public BackupProgress(Progress progress, Console console) {
        this.console = console;
        this.progress = progress;
    }

    /** Runs {@code kv snapshot status} or {@code kv snapshot restore}, and returns the exit code. */
    public static int run(String[] words, Console console) {
        try (Progress progress = Progress.of(console, "opening the backup")) {
            return BackupCommands.run(new BackupProgress(progress, console), words);
        }
    }

    @Override
    public void progress(String next, long doneBytes, long totalBytes) {
        if (!next.equals(step)) {
            step = next;
            progress.step(next);
        }
        if (totalBytes > 0) {
            progress.bytes(doneBytes, totalBytes);
        }
    }

    @Override
    public void warning(String line) {
        console.note("kv: " + line);
    }
}
