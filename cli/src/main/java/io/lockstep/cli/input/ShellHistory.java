package io.lockstep.cli.input;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
            Files.createDirectories(
                    file.getParent(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            var own = PosixFilePermissions.fromString("rw-------");
            if (Files.exists(file)) {
                Files.setPosixFilePermissions(file, own);
            } else {
                Files.createFile(file, PosixFilePermissions.asFileAttribute(own));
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
