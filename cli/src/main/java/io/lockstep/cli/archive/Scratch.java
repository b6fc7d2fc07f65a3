package io.lockstep.cli.archive;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.node.raft.DurableFiles;
import io.lockstep.proto.failure.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A folder for a replay. It is deleted after Ctrl-C too, because it holds all keys, unencrypted. */
final class Scratch implements AutoCloseable {
    private static final String NAME = "kv-archive";

    final Path path;
    private final Thread atExit = new Thread(this::delete);

    Scratch(Path parent, Console console) {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(parent, NAME + "[0-9]*")) {
            // Machines may share the parent, so this one can't tell whether that command has ended.
            left.forEach(
                    old -> console.note(old + " holds the keys of another restore: if that was killed, delete it"));
            path = Files.createTempDirectory(parent, NAME);
        } catch (IOException failed) {
            throw new CommandFailed("no temporary folder can be made in " + parent + ": " + Reason.of(failed));
        }
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Returns the folder for a command that writes no file of its own. */
    static Path standardParent(Console console) {
        return console.resolve(console.environment("TMPDIR").orElse(System.getProperty("java.io.tmpdir")));
    }

    /** At an exit, the replay may still create files. */
    private void delete() {
        for (int attempt = 0; attempt < 3; attempt++) {
            try {
                DurableFiles.delete(path);
                return;
            } catch (IOException | UncheckedIOException changing) {
                // Try again.
            }
        }
    }

    @Override
    public void close() {
        Waiting.removeShutdownHook(atExit);
        delete();
    }
}
