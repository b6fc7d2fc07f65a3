package io.lockstep.cli.input;

import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Predicate;
import org.jline.reader.impl.history.DefaultHistory;

/** The shell's history, in a file that only its owner can read. Lines with passwords are left out. */
final class ShellHistory extends DefaultHistory {
    private final Predicate<String> mayBe;

    /** @param mayBe whether a line may be remembered */
    ShellHistory(Predicate<String> mayBe) {
        this.mayBe = mayBe;
    }

    /** Creates the file with owner-only permissions, or restricts an existing file to its owner. */
    static void makeFile(Path file) {
        try {
            PosixFiles.createPrivateDirectories(file.toAbsolutePath().resolveSibling(""));
            if (Files.exists(file)) {
                PosixFiles.removePermissions(file, 0177);
            } else {
                Files.createFile(file, PosixFiles.permissions(file, "rw-------"));
            }
        } catch (IOException unusable) {
            throw new UncheckedIOException("cannot keep the shell's history in " + file, unusable);
        }
    }

    @Override
    public void add(Instant time, String line) {
        if (mayBe.test(line)) {
            super.add(time, line);
        }
    }
}
