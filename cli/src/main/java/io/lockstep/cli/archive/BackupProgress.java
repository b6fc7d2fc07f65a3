package io.lockstep.cli.archive;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.datadir.restore.BackupCommands;

/** Shows the progress and the warnings of the server's code for backups and archives. */
public final class BackupProgress implements ReadProgressListener {
    private final ProgressIndicator progress;
    private final Console console;
    private String step = "";

    public BackupProgress(ProgressIndicator progress, Console console) {
        this.console = console;
        this.progress = progress;
    }

    /** Runs {@code kv snapshot status} or {@code kv snapshot restore}, and returns the exit code. */
    public static int run(String[] words, Console console) {
        try (ProgressIndicator progress = ProgressIndicator.of(console, "opening the backup")) {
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
