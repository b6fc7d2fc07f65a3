package io.lockstep.node.archive.read;

import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.Stretch;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.datadir.backup.ReadListener;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.time.Times;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads every object of a restorable range, replays its log, and compares the result with each later base (invariant
 * A1).
 */
public final class Verification implements Closeable {
    private final Archive archive;
    private final Path parent;
    private final ReadListener listener;

    /** The replay from the last base that was compared, and those from later bases that the log has not reached yet. */
    private final Map<Name, Replay> replays = new LinkedHashMap<>();

    private Verification(Archive archive, Path parent, ReadListener listener) {
        this.archive = archive;
        this.parent = parent;
        this.listener = listener;
    }

    /**
     * Returns the revision at the end of the range.
     *
     * @param parent a folder with space for three times the state
     * @throws IOException if an object is damaged, or a base differs
     */
    public static long of(Archive archive, Stretch stretch, Path parent, ReadListener listener) throws IOException {
        try (Verification verification = new Verification(archive, parent, listener)) {
            return verification.run(stretch);
        }
    }

    private long run(Stretch stretch) throws IOException {
        Deque<Name> bases = new ArrayDeque<>(stretch.bases());
        open(bases.remove());
        long total = archive.catalog().bytes(stretch.segments().stream());
        long done = 0;
        Name good = stretch.first();
        try (Downloads downloads = new Downloads(archive.vault, stretch.segments())) {
            for (Name name : stretch.segments()) {
                if (!bases.isEmpty() && bases.element().number() == name.number()) {
                    open(bases.remove());
                }
                listener.progress("replaying the log", done, total);
                LogSegment segment = downloads.segment(name);
                for (Replay replay : replays.values()) {
                    replay.apply(name, segment, Replay.Limit.NONE);
                }
                compare();
                done += archive.catalog().bytes(Stream.of(name));
                good = name.number() > good.number()
                                && replays.values().iterator().next().isAtEndOfSegment()
                        ? name
                        : good;
            }
        } catch (DamagedObjectException damage) {
            throw new IOException(damage.getMessage() + "; the last good time before it is " + good.inWords());
        }
        return replays.values().iterator().next().revision();
    }

    private void open(Name base) throws IOException {
        replays.put(base, Replay.of(base, archive.vault, parent, listener));
    }

    private void compare() throws IOException {
        List<Map.Entry<Name, Replay>> open = List.copyOf(replays.entrySet());
        for (int i = 1; i < open.size() && open.get(i).getValue().isAtEndOfSegment(); i++) {
            listener.progress("comparing the log's result with a base", 0, 0);
            Replay older = open.get(i - 1).getValue();
            if (!older.hash().equals(open.get(i).getValue().hash())) {
                throw new IOException(
                        "the base of " + Times.of(open.get(i).getKey().millis())
                                + " differs from what the log before it leads to: compare the members with \"kv endpoint hashkv --cluster\"");
            }
            replays.remove(open.get(i - 1).getKey());
            older.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (Replay replay : replays.values()) {
            replay.close();
        }
    }
}
