package io.lockstep.cli.snapshot;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Progress;
import io.lockstep.node.backup.ReadListener;
import io.lockstep.node.restore.BackupCommands;

/** Runs the server's {@code kv snapshot status} or {@code kv snapshot restore}, and shows its progress. */
public final class BackupProgress implements ReadListener {
    private final Progress progress;
    private String step = "";

    private BackupProgress(Progress progress) {
        this.progress = progress;
    }

    /** Returns the exit code. */
    public static int run(String[] words, Console console) {
        try (Progress progress = Progress.of(console, "opening the backup")) {
            return BackupCommands.run(new BackupProgress(progress), words);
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
}
