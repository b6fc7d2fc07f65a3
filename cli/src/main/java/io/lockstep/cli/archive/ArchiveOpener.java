package io.lockstep.cli.archive;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.node.archive.read.ArchiveReader;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.state.apply.StateOpenException;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Opens an archive for a command, and turns its failures into error messages. */
final class ArchiveOpener {
    private ArchiveOpener() {}

    interface Work<T> {
        T with(ArchiveReader archive, ReadProgressListener listener) throws IOException;
    }

    /** Shows progress while the work runs. */
    static <T> T use(String argument, @Nullable String keyArgument, Console console, Work<T> work) {
        String url = RawArgumentBytes.text(argument);
        EncryptingStore archiveStore = open(url, keyArgument, console);
        try (ProgressIndicator progress = ProgressIndicator.of(console, "listing the archive");
                ArchiveReader archive = ArchiveReader.in(archiveStore)) {
            T result = work.with(archive, new BackupProgress(progress, console));
            archiveStore
                    .plainObject()
                    .ifPresent(
                            name -> console.note(
                                    "the object " + name
                                            + " is not encrypted, and older ones may not be: check that every member has --archive-key-file"));
            return result;
        } catch (IOException | StateOpenException | StorageException failed) {
            throw new CommandFailed("the archive " + ShellQuoting.of(url) + ": " + ExceptionMessages.of(failed));
        }
    }

    private static EncryptingStore open(String url, @Nullable String keyArgument, Console console) {
        if (url.isBlank()) {
            throw CommandFailed.usage("the archive's URL is empty: give a folder, or s3://BUCKET/PREFIX");
        }
        Optional<Path> keys = Optional.ofNullable(keyArgument)
                .map(RawArgumentBytes::text)
                .or(() -> console.environment("LOCKSTEP_ARCHIVE_KEY_FILE"))
                .map(console::resolve);
        try {
            boolean isPath = EncryptingStore.folderOf(url).isPresent() && !url.startsWith("file:");
            return EncryptingStore.open(isPath ? console.resolve(url).toString() : url, keys, false);
        } catch (IOException wrong) {
            throw CommandFailed.usage(ExceptionMessages.of(wrong));
        }
    }
}
