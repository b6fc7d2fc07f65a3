package io.lockstep.node.archive.read;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.datadir.backup.BackupException;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.datadir.directory.NativeLibraries;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.node.state.apply.ApplyException;
import io.lockstep.node.state.apply.LogEntryDecoder;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.RevisionJump;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.archive.LogPosition;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import io.lockstep.proto.timeline.TimelineLists;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that results from a base and the archived entries that were applied to it. The entries bypass the client
 * port, and the state has no clock. So no limit refuses them, and only an entry can expire a lease.
 */
public final class ReplayedState implements Closeable {
    private static final int PAGE_BYTES = 4 << 20;

    private final OfflineMemberState member;
    private @Nullable LogPosition position;

    private long millis;

    /** The highest revision of the whole archive, which clients may have seen. */
    long newestRevision;

    /** The entry that was applied command by command; 0 if none was. */
    private long splitIndex;

    /** @param splitIndex the entry among whose commands the revision is reached */
    record Limit(long index, long revision, long splitIndex) {
        static final Limit NONE = new Limit(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    private ReplayedState(OfflineMemberState member, long millis) {
        this.member = member;
        this.millis = millis;
    }

    /** @param parent a folder with space for twice the base; {@link #close} deletes what is written there */
    static ReplayedState of(ObjectName base, EncryptingStore archiveStore, Path parent, ReadProgressListener listener)
            throws IOException {
        Path scratch = Files.createTempDirectory(parent, "kv-archive");
        try {
            NativeLibraries.load(scratch);
            Path file = scratch.resolve("base");
            download(base, archiveStore, file, listener);
            Path files = Files.createDirectory(scratch.resolve("unpacked"));
            BackupManifest manifest =
                    BackupReader.unpack(file, files, false, listener).manifest();
            Files.delete(file);
            ReplicatedState.requireFormat(
                    manifest.getStateFormat(), "the base of release " + manifest.getProductVersion());
            return new ReplayedState(
                    OfflineMemberState.ofBackup(files, manifest.getClusterId(), scratch), base.millis());
        } catch (IOException | RuntimeException e) {
            DurableFiles.delete(scratch);
            if (e instanceof BackupException) {
                throw new DamagedObjectException(base.toString(), "is not a complete backup");
            }
            throw e;
        }
    }

    private static void download(
            ObjectName base, EncryptingStore archiveStore, Path file, ReadProgressListener listener)
            throws IOException {
        List<ObjectName> pieces = base.pieces().toList();
        try (ObjectPrefetcher prefetcher = new ObjectPrefetcher(archiveStore, pieces);
                OutputStream out = Files.newOutputStream(file)) {
            long bytes = 0;
            for (int done = 1; done <= pieces.size(); done++) {
                ByteString piece = prefetcher.next();
                piece.writeTo(out);
                bytes += piece.size();
                listener.progress("reading the base", bytes, bytes / done * pieces.size());
            }
        }
    }

    /** Applies the entries of the next segment, and returns false if it has stopped at the limit. */
    boolean apply(ObjectName name, LogSegment segment, Limit limit) throws IOException {
        ReplicatedState state = member.state();
        if (position == null
                ? segment.getAfter().getIndex() > state.appliedIndex()
                : !segment.getAfter().equals(position)) {
            throw new DamagedObjectException(name.toString(), "does not continue the log before it");
        }
        position = segment.getLast();
        try {
            for (ArchivedEntry entry : segment.getEntriesList()) {
                if (entry.getIndex() > limit.index() || hasReached(limit)) {
                    state.endOfBatch();
                    return false;
                }
                if (entry.getIndex() == limit.splitIndex()) {
                    applyCommands(entry, limit);
                    return false;
                }
                state.apply(entry.getIndex(), entry.getTerm(), entry.getData().asReadOnlyByteBuffer());
            }
            state.endOfBatch();
            millis = isAtEndOfSegment() ? name.millis() : millis;
            return true;
        } catch (ApplyException e) {
            throw new IOException(
                    "release " + segment.getProductVersion() + " has written it, and this one (" + Version.TEXT
                            + ") can't replay it: " + ExceptionMessages.of(e),
                    e);
        }
    }

    private boolean hasReached(Limit limit) {
        if (limit.revision() == Long.MAX_VALUE) {
            return false;
        }
        member.state().endOfBatch();
        return revision() >= limit.revision();
    }

    /** Each command becomes an entry of its own. Their indexes mean nothing, since a restored state begins a new log. */
    private void applyCommands(ArchivedEntry entry, Limit limit) {
        CommandBatch batch = LogEntryDecoder.decode(entry.getData().asReadOnlyByteBuffer());
        ByteString format = entry.getData().substring(0, 1);
        splitIndex = entry.getIndex();
        for (int i = 0; !hasReached(limit) && i < batch.getCommandsCount(); i++) {
            CommandBatch one = batch.toBuilder()
                    .clearCommands()
                    .addCommands(batch.getCommands(i))
                    .build();
            member.state()
                    .apply(
                            entry.getIndex() + i,
                            entry.getTerm(),
                            format.concat(one.toByteString()).asReadOnlyByteBuffer());
        }
    }

    /** Returns the index of the last entry that the state has applied, fully or in part. */
    long index() {
        try (ReadView view = member.state().acquireView()) {
            return splitIndex == 0 ? view.begunIndex() : splitIndex;
        }
    }

    /** Returns the time of the last object that was applied whole. */
    public long millis() {
        return millis;
    }

    /** The highest revision of the whole archive, which clients may have seen. */
    public long newestRevision() {
        return newestRevision;
    }

    public History history() {
        return SiteHistoryRelation.history(member.site(), revision());
    }

    /** Whether this is a standby that shows an empty store, because its first copy of the source is not complete. */
    boolean awaitsFirstCopy() {
        return member.site().getRole() == SiteRecord.Role.FOLLOWS && revision() <= TimelineLists.EMPTY;
    }

    boolean hasAllOfLastSegment() {
        return position == null || index() >= position.getIndex();
    }

    /** Whether the state is exactly that after the last segment. A base may be ahead of its first segments. */
    boolean isAtEndOfSegment() {
        return position != null && index() == position.getIndex();
    }

    /** Returns the hash of the keys and their history, with the revisions that it covers. */
    public ReadView.HashResult hash() {
        try (ReadView view = member.state().acquireView()) {
            return view.hashKv(0);
        }
    }

    public long revision() {
        return member.revision();
    }

    public long clusterId() {
        return member.clusterId();
    }

    /** Returns the first keys of a range, which is empty if there are no more. */
    public List<KeyValue> page(ByteString key, ByteString end) {
        try (ReadView view = member.state().acquireView()) {
            RangeRequest request =
                    RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build();
            return (end.isEmpty() ? view.range(request) : view.rangeChunk(request, PAGE_BYTES))
                    .toResponse()
                    .getKvsList();
        }
    }

    /** Returns warnings about what may surprise an operator who rolls a cluster back to this state. */
    public List<String> warnings() {
        List<String> lines = new ArrayList<>();
        try (ReadView view = member.state().acquireView()) {
            if (view.permissions().enabled()) {
                lines.add("users, passwords and permissions also go back to that time");
            }
            if (member.site().getCopiedRevision() != 0) {
                lines.add(
                        "this standby was copying its source at that time, so the state is the one from before that copy");
            }
            if (!view.shares().isEmpty()) {
                lines.add(
                        "the other sites will send their later changes of shared keys again: revert those with \"kv undo --archive\"");
            }
        }
        return lines;
    }

    /** Writes a backup. Clients have seen later revisions, so its restore skips as many as a forced start would. */
    public void writeTo(OutputStream out) throws IOException {
        long seen = Math.max(revision(), newestRevision);
        long skipped = new RevisionJump(member.site(), seen, System.currentTimeMillis()).ofRecovery() - revision();
        member.writeTo(
                out, BackupManifest.newBuilder().setSkippedRevisions(skipped).build());
    }

    @Override
    public void close() throws IOException {
        member.close();
    }
}
