package io.lockstep.cli.archive;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.scan.KeyPages;
import io.lockstep.client.KeyRange;
import io.lockstep.node.archive.plan.Moment;
import io.lockstep.node.archive.read.Replay;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.time.Times;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state at one point in time, rebuilt from an archive in a temporary folder, for point-in-time recovery. */
public final class ArchivedState implements Closeable {
    private final Scratch scratch;
    private final Replay replay;

    private ArchivedState(Scratch scratch, Replay replay) {
        this.scratch = scratch;
        this.replay = replay;
    }

    public static ArchivedState of(ArchiveOptions options, Console console) {
        return of(options, Scratch.standardParent(console), console);
    }

    private static ArchivedState of(ArchiveOptions options, Path parent, Console console) {
        Scratch scratch = new Scratch(parent, console);
        try {
            return Archives.use(Objects.requireNonNull(options.url), options.keyFile, console, (archive, listener) -> {
                Moment moment = options.at.moment();
                Replay replay;
                try {
                    replay = archive.restore(moment, options.run, scratch.path, listener);
                } catch (IOException refused) {
                    throw new IOException(Reason.of(refused).replace(" --at ", " " + options.atOption + " "));
                }
                String when = switch (moment.kind()) {
                    case TIME -> "at " + moment + " ";
                    case LATEST -> "at " + Times.of(replay.millis()) + " ";
                    case REVISION -> "";
                };
                console.note(when + "the cluster " + Long.toHexString(replay.clusterId()) + " had revision "
                        + replay.revision());
                return new ArchivedState(scratch, replay);
            });
        } catch (RuntimeException failed) {
            scratch.close();
            throw failed;
        }
    }

    /** Writes the state as a backup, and returns the highest revision of the whole archive. */
    public static long save(ArchiveOptions options, OutputFile target, Console console) throws IOException {
        try (ArchivedState state = of(options, target.workFolder(), console);
                Progress progress = Progress.of(console, "saving the backup")) {
            target.write(out -> state.replay.writeTo(progress.counting(out)));
            state.replay.warnings().forEach(console::note);
            return state.replay.newestRevision();
        }
    }

    public long revision() {
        return replay.revision();
    }

    public long clusterId() {
        return replay.clusterId();
    }

    /** Returns the keys of a range page by page, and then an empty list. */
    public Supplier<List<KeyValue>> pages(KeyRange range) {
        return new Supplier<>() {
            private @Nullable ByteString from = range.key();

            @Override
            public List<KeyValue> get() {
                List<KeyValue> page = from == null ? List.of() : replay.page(from, range.end());
                from = page.isEmpty() || range.end().isEmpty()
                        ? null
                        : page.get(page.size() - 1).getKey().concat(KeyPages.ZERO);
                return page;
            }
        };
    }

    @Override
    public void close() throws IOException {
        try (scratch) {
            replay.close();
        }
    }
}
