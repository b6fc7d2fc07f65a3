package io.lockstep.node.archive.write;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.archive.Catalog;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.Run;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.UnreadableObjectException;
import io.lockstep.node.archive.store.Vault;
import io.lockstep.node.mvcc.ReadView;
import io.lockstep.node.version.Version;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.archive.LogPosition;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.failure.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cuts the log into the segments of one run.
 *
 * <p><b>Problem.</b> A new leader does not know who wrote the archive before. It may be its predecessor, but also the
 * cluster from before a restore, a forced start, or a disk that was set back.
 *
 * <p><b>Rule.</b> A leader continues after a segment only if its own log has that segment's last entry, byte for byte.
 * Otherwise it begins a new chain, which needs a base.
 *
 * <p><b>Why it is safe.</b> Each entry holds its leader's time, so two logs have the same entry at the same index and
 * term only if they have it from the same leader. Raft then guarantees that they are equal up to there (invariant A1).
 */
final class Segments {
    private static final Logger LOG = LoggerFactory.getLogger(Segments.class);

    /** How many segments a new leader tries to continue. The newest may be a stray copy's, or have a wrong time. */
    private static final int MAX_TRIED = 3;

    private final Source source;
    final Run run;

    /** The newest segment so far, or an imagined one before the first of a chain. */
    private Name newest;

    private LogPosition position;

    /** One segment. */
    record Cut(Name name, ByteString content) {}

    private Segments(Source source, Run run, Name newest, LogPosition position) {
        this.source = source;
        this.run = run;
        this.newest = newest;
        this.position = position;
    }

    /** Begins a chain at the newest applied entry. */
    static Segments begin(Source source, Run run) throws IOException {
        ArchivedEntry entry = source.entry(source.state().appliedIndex())
                .orElseThrow(() -> new IOException("the newest entry of the log can't be read"));
        return new Segments(source, run, new Name(run, 0, 0, 0, 0, Name.Kind.SEGMENT), Source.positionOf(entry));
    }

    /** Continues a chain, if the archive has one of this log. */
    static Optional<Segments> resume(Source source, Run run, Catalog catalog, Vault vault) throws IOException {
        for (Name tip : catalog.tips().stream()
                .filter(tip -> tip.run().clusterId() == run.clusterId())
                .limit(MAX_TRIED)
                .toList()) {
            Optional<LogPosition> last = lastOf(tip, vault);
            if (last.isPresent()
                    && source.entry(last.get().getIndex())
                            .map(Source::positionOf)
                            .equals(last)) {
                return Optional.of(new Segments(source, run.continuing(tip.run()), tip, last.get()));
            }
        }
        return Optional.empty();
    }

    private static Optional<LogPosition> lastOf(Name segment, Vault vault) throws IOException {
        try {
            return Optional.of(
                    LogSegment.parseFrom(vault.get(segment.toString())).getLast());
        } catch (DamagedObjectException | UnreadableObjectException | InvalidProtocolBufferException e) {
            LOG.warn("the archive is not continued after {}: {}", segment, Reason.of(e));
            return Optional.empty();
        }
    }

    Name newest() {
        return newest;
    }

    boolean hasNews() {
        return source.state().appliedIndex() > position.getIndex();
    }

    long waitingBytes() {
        return source.bytesAfter(position.getIndex());
    }

    /**
     * Returns the next segment; empty if the log no longer has its first entry.
     *
     * @param confirmedMillis the result of {@link Source#confirm}, just now
     */
    Optional<Cut> next(long confirmedMillis, int maxBytes) {
        long applied;
        long revision;
        try (ReadView view = source.state().acquireView()) {
            applied = view.appliedIndex();
            revision = view.revision();
        }
        List<ArchivedEntry> entries = entriesUpTo(applied, maxBytes);
        if (entries.isEmpty() && applied > position.getIndex()) {
            return Optional.empty();
        }
        LogSegment.Builder segment = LogSegment.newBuilder()
                .setProductVersion(Version.TEXT)
                .addAllTimelines(source.timelines())
                .setAfter(position)
                .addAllEntries(entries);
        long millis = confirmedMillis;
        if (!entries.isEmpty()) {
            ArchivedEntry last = entries.get(entries.size() - 1);
            position = Source.positionOf(last);
            if (last.getIndex() < applied) { // the entries that are left may have the same time as the last one
                millis = Math.min(millis, Source.millisOf(last) - 1);
                revision = newest.revision();
            }
        }
        newest = new Name(
                run, newest.number() + 1, millis, revision, newest.run().id(), Name.Kind.SEGMENT);
        return Optional.of(new Cut(newest, segment.setLast(position).build().toByteString()));
    }

    private List<ArchivedEntry> entriesUpTo(long lastIndex, int maxBytes) {
        List<ArchivedEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = position.getIndex() + 1; index <= lastIndex && bytes < maxBytes; index++) {
            Optional<ArchivedEntry> entry = source.entry(index);
            if (entry.isEmpty()) {
                break;
            }
            if (!entry.get().getData().isEmpty()) {
                entries.add(entry.get());
                bytes += entry.get().getSerializedSize();
            }
        }
        return entries;
    }
}
