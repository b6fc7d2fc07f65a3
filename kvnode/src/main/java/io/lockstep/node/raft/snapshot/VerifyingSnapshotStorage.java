package io.lockstep.node.raft.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.Utils;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends JRaft's snapshot storage so that it verifies the snapshots that it receives from a peer. JRaft itself
 * verifies nothing. It would replace the good local snapshot with a damaged copy, and every later start would fail.
 *
 * <p>Each received file must have the checksum that the peer announced. The contents of the files are verified too,
 * because the peer's disk may have damaged them before the peer computed the checksums. If the copy is damaged, this
 * member refuses it, and the leader offers its snapshot again.
 *
 * <p>The files of an unfinished {@link SnapshotDownload} stay in the temporary directory until the next download
 * resumes from them, or until this member saves a snapshot of its own.
 */
public final class VerifyingSnapshotStorage extends LocalSnapshotStorage {
    /** Verifies the contents of snapshots that enter or leave this member. */
    public interface Contents {
        /** Throws if a checkpoint that has arrived is damaged. Blocks the thread that copies it. */
        void verifyReceived(Path checkpoint) throws IOException;

        /** Notes that JRaft has opened a snapshot, as a leader does to send it. Must not block. */
        void onOpened(Path snapshot);
    }

    private static final Logger LOG = LoggerFactory.getLogger(VerifyingSnapshotStorage.class);
    private static final String TEMPORARY = "temp";

    private final Contents contents;
    private final Path temporary;
    private final AppliedIndexPseudoSnapshot.Finder start;
    /** Whether JRaft has opened its first reader. The starting thread opens that one, other threads the rest. */
    private final AtomicBoolean started = new AtomicBoolean();
    /** Why the last copy failed, so that retries do not repeat it in the log. JRaft runs one copy at a time. */
    private String lastFailure = "";

    public VerifyingSnapshotStorage(
            Path directory, RaftOptions options, AppliedIndexPseudoSnapshot.Finder start, Contents contents) {
        super(directory.toString(), directory.resolve(TEMPORARY).toString(), options);
        this.temporary = directory.resolve(TEMPORARY);
        this.start = start;
        this.contents = contents;
        if (SnapshotDownload.isResumable(temporary)) {
            setFilterBeforeCopyRemote(); // otherwise JRaft deletes the directory at its start
        }
    }

    /** The size of the files in the temporary directory of a storage. */
    public static long unfinishedBytes(Path directory) {
        try {
            return SnapshotFiles.filesBelow(directory.resolve(TEMPORARY)).stream()
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException | UncheckedIOException noneOrFinished) {
            return 0;
        }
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
        return new AppliedIndexPseudoSnapshot(temporary, state.get());
    }

    @Override
    public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
        Optional<SnapshotCopier> task =
                RemoteSnapshot.at(uri, options).map(remote -> new SnapshotCopyTask(this, remote, options.getGroupId()));
        task.ifPresent(SnapshotCopier::start);
        return task.orElse(null);
    }

    /**
     * Copies a snapshot, makes it the newest one and opens it. Blocks.
     *
     * @return null if it did not arrive whole
     * @throws IOException if this member's disk fails
     */
    @Nullable
    SnapshotReader receive(RemoteSnapshot remote) throws IOException {
        try {
            LocalSnapshotMetaTable table = remote.describe();
            new SnapshotDownload(temporary, remote)
                    .run(table.getFileMeta(SnapshotFiles.MANIFEST).getChecksum());
            if (!remote.isCancelled() && hasIntactContents() && !remote.isCancelled()) {
                commit(table);
                lastFailure = "";
                return open();
            }
        } catch (SnapshotDownload.DamagedException | RuntimeException e) {
            if (!remote.isCancelled()) {
                logFailure(e.getCause() == null ? e : e.getCause());
            }
        } catch (IOException e) {
            DurableFiles.delete(temporary); // it may be what has filled the disk
            throw e;
        }
        return null;
    }

    private boolean hasIntactContents() {
        try {
            contents.verifyReceived(SnapshotFiles.checkpointIn(temporary));
            return true;
        } catch (IOException e) {
            logFailure(e);
            return false;
        }
    }

    private void commit(LocalSnapshotMetaTable table) throws IOException {
        SnapshotWriter writer = create(false);
        if (writer == null) {
            throw new IOException(temporary + " can't be opened");
        }
        writer.saveMeta(table.getMeta());
        table.listFiles().forEach(name -> writer.addFile(name, table.getFileMeta(name)));
        writer.close();
        if (getLastSnapshotIndex() != table.getMeta().getLastIncludedIndex()) {
            throw new IOException(temporary + " can't be synced"); // JRaft only logs that
        }
    }

    private void logFailure(Throwable failure) {
        String why = ExceptionMessages.of(failure);
        if (!why.equals(lastFailure)) {
            LOG.warn("copying the leader's snapshot failed, and will be resumed: {}", why);
        }
        lastFailure = why;
    }
}
