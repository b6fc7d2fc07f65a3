package io.lockstep.node.datadir.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.api.auth.Role;
import io.lockstep.api.auth.User;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.apply.CheckpointContents;
import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.node.state.mvcc.VersionsByRevision;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteUsers;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Streams a checkpoint as a snapshot file of etcd, which is its database followed by a SHA-256. Memory does not grow with the data, and the
 * file is never on disk.
 */
public final class EtcdSnapshotStreamer implements BackupPieces {
    private static final long ETCD_QUOTA_BYTES = 2L << 30;

    // A timeline takes at most 57 bytes and a term id 22, so these fit into the first page.
    private static final int MAX_TIMELINES = 30;
    private static final int MAX_TERM_IDS = 100;

    private final CheckpointContents state;
    private final MessageDigest digest = Digests.sha256();
    private final BoltPageWriter pages;
    private ByteBuffer node;
    private long remainingBytes;
    private boolean digestGiven;

    /**
     * How to export.
     *
     * @param skippedRevisions how many revisions a restore must skip, because clients have seen them
     * @param format the version of etcd that the file claims. Newer ones accept it too
     */
    public record Options(long skippedRevisions, EtcdApiVersion format) {
        /** Returns the options for a file that etcd accepts from 3.5 on. */
        public static Options forAnyEtcd(long skippedRevisions) {
            return new Options(skippedRevisions, new EtcdApiVersion(5, 0));
        }
    }

    /**
     * Sorts the versions and measures the file. Blocks, until an interrupt ends it.
     *
     * @param scratch an absent directory for an index of the keys; the caller deletes it after {@link #close}
     * @param listener gets a warning for each thing that the operator must know before starting etcd
     * @throws BackupException if etcd would misread the data
     */
    public static EtcdSnapshotStreamer of(Path checkpoint, Path scratch, Options options, ReadProgressListener listener)
            throws BackupException {
        CheckpointContents state = new CheckpointContents(checkpoint, scratch);
        try {
            requireExportable(state);
            return new EtcdSnapshotStreamer(state, options, listener);
        } catch (BackupException | RuntimeException e) {
            state.close();
            throw e;
        }
    }

    private EtcdSnapshotStreamer(CheckpointContents state, Options options, ReadProgressListener listener) {
        this.state = state;
        VersionsByRevision versions = state.versions();
        RevisionBounds revisions = exported(versions, options.skippedRevisions());
        listener.progress("sorting the revisions", 0, 0);
        versions.sort(revisions.compact(), EtcdSnapshotStreamer::requireNotInterrupted);
        EtcdBuckets buckets = new EtcdBuckets(state, versions, revisions, options.format());
        BoltPageWriter measured = new BoltPageWriter(buckets.all(false));
        while (measured.next() != null) {
            requireNotInterrupted();
        }
        this.pages = new BoltPageWriter(buckets.all(true));
        this.node = withHistory(ByteBuffer.wrap(measured.head()));
        this.remainingBytes = measured.sizeBytes();
        warnings(versions, revisions).forEach(listener::warning);
    }

    /**
     * Writes the length and the bytes of the newest history into the unused rest of the first page, where {@code kv}
     * compares it before it replaces a backup. A row would outlive a restore, and then describe the wrong data. etcd
     * overwrites this page instead.
     */
    private ByteBuffer withHistory(ByteBuffer head) {
        byte[] history = History.newBuilder()
                .addAllTimelines(newest(state.site().getTimelinesList(), MAX_TIMELINES))
                .addAllMarks(newest(state.site().getMarksList(), MAX_TERM_IDS))
                .setRevision(state.revisions().current())
                .build()
                .toByteArray();
        return head.putInt(BoltFile.META_BYTES, history.length).put(BoltFile.META_BYTES + Integer.BYTES, history);
    }

    private static <T> List<T> newest(List<T> list, int count) {
        return list.subList(Math.max(0, list.size() - count), list.size());
    }

    private static void requireExportable(CheckpointContents state) throws BackupException {
        if (state.site().getCopiedRevision() != 0) {
            throw new BackupException(
                    "this standby is in the middle of copying its source, and etcd would show half of that copy: save the"
                            + " source instead, or restore a backup of this standby, and save that with --data-dir");
        }
        SiteUsers users = state.permissions().all();
        int longest = Stream.concat(
                        users.getUsersList().stream().map(User::getName),
                        users.getRolesList().stream().map(Role::getName))
                .mapToInt(ByteString::size)
                .reduce(0, Math::max);
        if (longest > BoltPageWriter.MAX_KEY_BYTES) {
            throw new BackupException("the name of a user or role has " + longest + " bytes, and etcd can store only "
                    + BoltPageWriter.MAX_KEY_BYTES + ": delete that user or role");
        }
    }

    /** etcd lets a watch start at its compact revision. So if the changes of that revision are unknown, the next one takes its place. */
    private RevisionBounds exported(VersionsByRevision versions, long skippedRevisions) {
        RevisionBounds stored = state.revisions();
        long current = stored.current() + skippedRevisions;
        if (skippedRevisions > 0) {
            return new RevisionBounds(current, current);
        }
        if (!stored.gaps().isEmpty()) { // etcd can't mark only a gap as compacted
            return new RevisionBounds(
                    current, stored.gaps().get(stored.gaps().size() - 1).to());
        }
        return versions.lacksChangesOf(stored.compact())
                ? new RevisionBounds(current, Math.min(current, stored.compact() + 1))
                : stored;
    }

    private List<String> warnings(VersionsByRevision versions, RevisionBounds revisions) {
        List<String> lines = new ArrayList<>();
        quotaWarning(remainingBytes).ifPresent(lines::add);
        if (!state.shares().isEmpty()) {
            lines.add(
                    "etcd has no shared prefixes: their keys become ordinary keys, without the other versions of a conflict, and no longer"
                            + " reach other sites");
        }
        if (state.site().getRole() != SiteRecord.Role.LEADS) {
            lines.add(
                    "this site does not lead, so it may lack the newest writes; an etcd that is restored from it accepts writes at once");
        }
        if (versions.lacksChangesOf(revisions.compact())) {
            lines.add("revision " + revisions.compact()
                    + " arrived as a copy, so a watch that etcd starts there misses its deletions:"
                    + " let the clients list their keys again");
        }
        return lines;
    }

    static Optional<String> quotaWarning(long bytes) {
        return bytes < ETCD_QUOTA_BYTES
                ? Optional.empty()
                : Optional.of("the snapshot has " + bytes
                        + " bytes, which fills etcd's default quota of 2 GiB: start etcd with"
                        + " --quota-backend-bytes " + 2 * bytes + ", or it refuses all writes");
    }

    private static void requireNotInterrupted() {
        if (Thread.currentThread().isInterrupted()) {
            throw new KvException.Failed(KvError.STOPPED);
        }
    }

    @Override
    public long remainingBytes() {
        return remainingBytes;
    }

    @Override
    public @Nullable ByteString next() {
        if (remainingBytes == 0) {
            boolean wasGiven = digestGiven;
            digestGiven = true;
            if (node.hasRemaining() || pages.next() != null) {
                throw new IllegalStateException("a snapshot is longer than its measured size");
            }
            return wasGiven ? null : ByteString.copyFrom(digest.digest());
        }
        byte[] piece = new byte[(int) Math.min(BackupStreamer.PIECE_BYTES, remainingBytes)];
        for (int filled = 0; filled < piece.length; ) {
            if (!node.hasRemaining()) {
                node = ByteBuffer.wrap(
                        Objects.requireNonNull(pages.next(), "a snapshot is shorter than its measured size"));
            }
            int count = Math.min(node.remaining(), piece.length - filled);
            node.get(piece, filled, count);
            filled += count;
        }
        digest.update(piece);
        remainingBytes -= piece.length;
        return UnsafeByteOperations.unsafeWrap(piece);
    }

    @Override
    public void close() {
        state.close();
    }
}
