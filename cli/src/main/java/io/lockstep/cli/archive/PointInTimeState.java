package io.lockstep.cli.archive;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.client.KeyRange;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.read.ReplayedState;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.time.TimestampFormat;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state at one point in time, rebuilt from an archive in a temporary folder, for point-in-time recovery. */
public final class PointInTimeState implements Closeable {
    private final ScratchDirectory scratch;
    private final ReplayedState replay;

    private PointInTimeState(ScratchDirectory scratch, ReplayedState replay) {
        this.scratch = scratch;
        this.replay = replay;
    }

    public static PointInTimeState of(ArchiveOptions options, Console console) {
        return of(options, ScratchDirectory.standardParent(console), console);
    }

    private static PointInTimeState of(ArchiveOptions options, Path parent, Console console) {
        ScratchDirectory scratch = new ScratchDirectory(parent, console);
        try {
            return ArchiveOpener.use(
                    Objects.requireNonNull(options.url), options.keyFile, console, (archive, listener) -> {
                        RestoreTarget target = options.at.target();
                        ReplayedState replay;
                        try {
                            replay = archive.restore(target, options.run, scratch.path, listener);
                        } catch (IOException refused) {
                            throw new IOException(
                                    ExceptionMessages.of(refused).replace(" --at ", " " + options.atOption + " "));
                        }
                        String when = switch (target.kind()) {
                            case TIME -> "at " + target + " ";
                            case LATEST -> "at " + TimestampFormat.of(replay.millis()) + " ";
                            case REVISION -> "";
                        };
                        console.note(when + "the cluster " + Long.toHexString(replay.clusterId()) + " had revision "
                                + replay.revision());
                        return new PointInTimeState(scratch, replay);
                    });
        } catch (RuntimeException failed) {
            scratch.close();
            throw failed;
        }
    }

    /** Writes the state as a backup, and returns the highest revision of the whole archive. */
    public static long save(ArchiveOptions options, OutputFile target, Console console) throws IOException {
        try (PointInTimeState state = of(options, target.workFolder(), console);
                ProgressIndicator progress = ProgressIndicator.of(console, "saving the backup")) {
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
                        : page.get(page.size() - 1).getKey().concat(PagedKeyReader.ZERO);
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
