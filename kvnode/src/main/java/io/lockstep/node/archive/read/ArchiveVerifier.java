package io.lockstep.node.archive.read;

import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RestorableRange;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.time.TimestampFormat;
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
public final class ArchiveVerifier implements Closeable {
    private final ArchiveReader archive;
    private final Path parent;
    private final ReadProgressListener listener;

    /** The replay from the last base that was compared, and those from later bases that the log has not reached yet. */
    private final Map<ObjectName, ReplayedState> replays = new LinkedHashMap<>();

    private ArchiveVerifier(ArchiveReader archive, Path parent, ReadProgressListener listener) {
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
    public static long of(ArchiveReader archive, RestorableRange range, Path parent, ReadProgressListener listener)
            throws IOException {
        try (ArchiveVerifier verifier = new ArchiveVerifier(archive, parent, listener)) {
            return verifier.run(range);
        }
    }

    private long run(RestorableRange range) throws IOException {
        Deque<ObjectName> bases = new ArrayDeque<>(range.bases());
        open(bases.remove());
        long total = archive.catalog().bytes(range.segments().stream());
        long done = 0;
        ObjectName good = range.first();
        try (ObjectPrefetcher prefetcher = new ObjectPrefetcher(archive.archiveStore, range.segments())) {
            for (ObjectName name : range.segments()) {
                if (!bases.isEmpty() && bases.element().number() == name.number()) {
                    open(bases.remove());
                }
                listener.progress("replaying the log", done, total);
                LogSegment segment = prefetcher.segment(name);
                for (ReplayedState replay : replays.values()) {
                    replay.apply(name, segment, ReplayedState.Limit.NONE);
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

    private void open(ObjectName base) throws IOException {
        replays.put(base, ReplayedState.of(base, archive.archiveStore, parent, listener));
    }

    private void compare() throws IOException {
        List<Map.Entry<ObjectName, ReplayedState>> open = List.copyOf(replays.entrySet());
        for (int i = 1; i < open.size() && open.get(i).getValue().isAtEndOfSegment(); i++) {
            listener.progress("comparing the log's result with a base", 0, 0);
            ReplayedState older = open.get(i - 1).getValue();
            if (!older.hash().equals(open.get(i).getValue().hash())) {
                throw new IOException(
                        "the base of " + TimestampFormat.of(open.get(i).getKey().millis())
                                + " differs from what the log before it leads to: compare the members with \"kv endpoint hashkv --cluster\"");
            }
            replays.remove(open.get(i - 1).getKey());
            older.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (ReplayedState replay : replays.values()) {
            replay.close();
        }
    }
}
