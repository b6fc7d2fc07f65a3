package io.lockstep.cli.share;

import com.google.protobuf.ByteString;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.output.ConflictPrinter;
import io.lockstep.cli.output.ExportedKey;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Saves the keys and conflicts that {@code --copy} replaces, since they may exist nowhere else. */
final class ReplacedKeysBackup implements LongConsumer {
    private final KvClient client;
    private final KeyRange range;
    private final Console console;
    private final String stem;

    /** Written by the thread of the setup, read by the command after the setup has ended. */
    private final Set<String> files = new LinkedHashSet<>();

    private boolean hasRun;

    ReplacedKeysBackup(KvClient client, ByteString prefix, Path folder, Console console) {
        this.client = client;
        this.range = KeyRange.prefix(prefix);
        this.console = console;
        this.stem = folder.resolve("replaced-" + System.currentTimeMillis()).toString();
    }

    @Override
    public void accept(long revision) {
        PagedKeyReader keys = new PagedKeyReader(client, revision, range);
        save(stem + ".jsonl", keys::next, (out, key) -> new ExportedKey(key.getKey(), key.getValue(), 0, 0).print(out));
        if (!hasRun) { // conflicts have no history, and the copy has dropped them by the second run
            PagedConflictReader conflicts = new PagedConflictReader(client, range, true);
            save(stem + "-conflicts.jsonl", conflicts::next, new ConflictPrinter(Format.json, false, true)::whole);
        }
        hasRun = true;
    }

    private <T> void save(String file, Supplier<List<T>> pages, BiConsumer<OutputBuffer, T> print) {
        List<T> first = pages.get();
        if (first.isEmpty()) {
            return;
        }
        try {
            OutputFile.ofText(file, console).write(stream -> {
                for (List<T> page = first; !page.isEmpty(); page = pages.get()) {
                    OutputBuffer lines = console.buffer();
                    page.forEach(each -> print.accept(lines, each));
                    lines.writeTo(stream);
                }
            });
            files.add(file);
        } catch (IOException failed) {
            throw new CommandFailed(
                    "the keys that --copy replaces can't be saved (" + ExceptionMessages.of(failed) + "), so "
                            + (hasRun ? "only the history has the newest of them" : "nothing was changed")
                            + ": name another folder with --save-in");
        }
    }

    /** Returns the file for {@code kv import}, if the site had keys. */
    Optional<String> keysFile() {
        return Optional.of(stem + ".jsonl").filter(files::contains);
    }

    List<String> files() {
        return List.copyOf(files);
    }
}
