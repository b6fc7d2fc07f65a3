package io.lockstep.node.raft.snapshot;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.alipay.sofa.jraft.util.Utils;
import com.google.protobuf.Message;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's snapshot directory, with a check of the files that are copied from a peer: each must have the checksum that
 * the peer announced. JRaft itself checks nothing. It would replace the good snapshot by the damaged one, and every
 * later start would fail. The contents are verified too, because the peer's disk may have damaged them before it
 * computed the checksums. A damaged copy is dropped, and JRaft asks for it again.
 */
public final class VerifyingSnapshotStorage extends LocalSnapshotStorage {
    /** Verifies the contents of snapshots that enter or leave this member. */
    public interface Contents {
        /** Throws if a checkpoint that has arrived is damaged. Blocks the thread that copies it. */
        void verifyReceived(Path checkpoint) throws IOException;

        /** Notes that JRaft has opened a snapshot, as a leader does to send it. Must not block. */
        void onOpened(Path snapshot);
    }

    private final Contents contents;
    private final String temporary;
    private final RaftOptions options;
    private final AppliedIndexPseudoSnapshot.Finder start;
    /** Whether JRaft has opened its first reader. The starting thread opens that one, other threads the rest. */
    private final AtomicBoolean started = new AtomicBoolean();

    public VerifyingSnapshotStorage(
            Path directory, RaftOptions options, AppliedIndexPseudoSnapshot.Finder start, Contents contents) {
        super(directory.toString(), directory.resolve("temp").toString(), options);
        this.temporary = directory.resolve("temp").toString();
        this.options = options;
        this.start = start;
        this.contents = contents;
    }

    @Override
    public @Nullable SnapshotReader open() {
        SnapshotReader newest = super.open();
        if (!started.compareAndSet(false, true)) {
            if (newest != null) {
                contents.onOpened(Path.of(newest.getPath()));
            }
            return newest;
        }
        Optional<SnapshotMeta> state = start.find(newest == null ? null : newest.load());
        if (state.isEmpty()) {
            return newest;
        }
        Utils.closeQuietly(newest);
        return new AppliedIndexPseudoSnapshot(Path.of(temporary), state.get());
    }

    @Override
    public @Nullable SnapshotWriter create(boolean fromEmpty) {
        // JRaft's own method empties the directory if asked to. Its writer has nothing open, so it can be dropped.
        if (super.create(fromEmpty) == null) {
            return null;
        }
        Writer writer = new Writer(temporary, this, options);
        return writer.init(null) ? writer : null;
    }

    /** A snapshot writer that verifies the checksum of each file copied from a peer. */
    final class Writer extends LocalSnapshotWriter {
        /** Describes a damaged file; null if none was found. Used only by the thread that copies the snapshot. */
        private @Nullable String damage;

        /** Whether files have arrived that were not verified as a whole. Used by the same thread. */
        private boolean hasReceived;

        private int expectedFiles;

        Writer(String path, LocalSnapshotStorage storage, RaftOptions options) {
            super(path, storage, options);
        }

        /** Adds a local file without verifying it, because its checksum was just computed. */
        boolean addSealed(String name, LocalFileMeta meta) {
            return super.addFile(name, meta);
        }

        @Override
        public boolean addFile(String name, Message meta) {
            try {
                String announced = ((LocalFileMeta) meta).getChecksum();
                String actual = Integer.toHexString(FileChecksums.of(Path.of(getPath(), name)));
                if (!actual.equals(announced)) {
                    damage = "file " + name + " of the snapshot arrived damaged: checksum " + actual + ", announced "
                            + announced;
                }
            } catch (IOException e) {
                damage = "file " + name + " of the snapshot can't be read: " + ExceptionMessages.of(e);
            }
            hasReceived = true;
            return super.addFile(name, meta);
        }

        @Override
        public boolean sync() throws IOException {
            if (damage != null) {
                // Only an exception makes JRaft ask again. An error code would stop the node.
                throw new IOException(damage);
            }
            // JRaft syncs after each file, and would ignore an exception from closing the writer.
            if (hasReceived) {
                if (!isComplete()) {
                    return true; // an interrupted copy is dropped, so nobody reads its list of files
                }
                hasReceived = false;
                contents.verifyReceived(SnapshotFiles.checkpointIn(Path.of(getPath())));
            }
            return super.sync();
        }

        private boolean isComplete() throws IOException {
            if (expectedFiles == 0) {
                expectedFiles = SnapshotFiles.expectedFiles(Path.of(getPath()), listFiles());
            }
            return expectedFiles > 0 && listFiles().size() >= expectedFiles;
        }
    }
}
