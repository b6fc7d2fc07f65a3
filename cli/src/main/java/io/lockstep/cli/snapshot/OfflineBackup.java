package io.lockstep.cli.snapshot;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Saves a backup from a stopped member's data directory. It is separate from {@link SnapshotSaveCommand} because it
 * needs the server's classes, and the shell loads that command without them.
 */
final class OfflineBackup {
    private OfflineBackup() {}

    static void save(Path directory, OutputFile target, Console console) throws IOException {
        try (ProgressIndicator progress = ProgressIndicator.of(console, "reading " + directory);
                OfflineMemberState member = OfflineMemberState.read(directory, target.workFolder())) {
            progress.step("saving the backup");
            target.write(out -> member.writeTo(progress.counting(out)));
            console.note("the backup ends at revision " + member.revision() + " and index " + member.lastIndex()
                    + (member.hasLog()
                            ? ", and includes this member's whole log"
                            : "; this member has no log, so its newest writes may be missing, up to an hour of them"));
            console.note("its last entry is of term " + member.end().term()
                    + ". A higher revision does not make a better copy: \"kv recover\" chooses among members");
        }
    }
}
