package io.lockstep.cli.archive;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.node.archive.read.Archive;
import io.lockstep.node.archive.store.Vault;
import io.lockstep.node.datadir.backup.ReadListener;
import io.lockstep.node.state.apply.StateOpenException;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.text.ShellWord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Opens an archive for a command, and turns its failures into error messages. */
final class Archives {
    private Archives() {}

    interface Work<T> {
        T with(Archive archive, ReadListener listener) throws IOException;
    }

    /** Shows progress while the work runs. */
    static <T> T use(String argument, @Nullable String keyArgument, Console console, Work<T> work) {
        String url = Bytes.text(argument);
        Vault vault = open(url, keyArgument, console);
        try (Progress progress = Progress.of(console, "listing the archive");
                Archive archive = Archive.in(vault)) {
            T result = work.with(archive, new BackupProgress(progress, console));
            vault.plainObject()
                    .ifPresent(
                            name -> console.note(
                                    "the object " + name
                                            + " is not encrypted, and older ones may not be: check that every member has --archive-key-file"));
            return result;
        } catch (IOException | StateOpenException | StorageException failed) {
            throw new CommandFailed("the archive " + ShellWord.of(url) + ": " + Reason.of(failed));
        }
    }

    private static Vault open(String url, @Nullable String keyArgument, Console console) {
        if (url.isBlank()) {
            throw CommandFailed.usage("the archive's URL is empty: give a folder, or s3://BUCKET/PREFIX");
        }
        Optional<Path> keys = Optional.ofNullable(keyArgument)
                .map(Bytes::text)
                .or(() -> console.environment("LOCKSTEP_ARCHIVE_KEY_FILE"))
                .map(console::resolve);
        try {
            boolean isPath = Vault.folderOf(url).isPresent() && !url.startsWith("file:");
            return Vault.open(isPath ? console.resolve(url).toString() : url, keys, false);
        } catch (IOException wrong) {
            throw CommandFailed.usage(Reason.of(wrong));
        }
    }
}
