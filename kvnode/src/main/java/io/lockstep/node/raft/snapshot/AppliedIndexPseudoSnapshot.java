package io.lockstep.node.raft.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.google.protobuf.Message;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A pseudo-snapshot at the applied index. It makes JRaft start from the state on disk instead of the newest snapshot.
 *
 * <p><b>Problem.</b> JRaft has no applied index. It assumes that the state is as old as the newest snapshot and reads
 * every later entry again, up to 500,000 of them, although most are applied already. That takes seconds at each start.
 *
 * <p><b>Rule.</b> At its start JRaft is given this object, which looks like a snapshot of the applied index. Index and
 * term come from the log, and the members from the last configuration entry before it.
 *
 * <p><b>Why it is safe.</b> It has no files and is never sent to another member: for that JRaft opens the storage
 * again, and gets the real snapshot. All entries after the real snapshot are still there, because
 * {@code GuardedLogStorage} never truncates the log beyond it. Two things differ from a real snapshot. The first
 * snapshot after a start truncates the log up to this one, less the truncation lag, and not up to the real one before.
 * And a snapshot that is requested before anything was applied succeeds without files, because JRaft finds nothing new
 * to save.
 */
public final class AppliedIndexPseudoSnapshot extends SnapshotReader {
    /** Finds the metadata that a snapshot of the applied index would have, given the newest snapshot on disk. */
    public interface Finder {
        /** Returns the snapshot metadata; empty if JRaft should start from the newest snapshot on disk instead. */
        Optional<SnapshotMeta> find(@Nullable SnapshotMeta newest);
    }

    private final Path directory;
    private final SnapshotMeta meta;

    AppliedIndexPseudoSnapshot(Path directory, SnapshotMeta meta) {
        this.directory = directory;
        this.meta = meta;
    }

    @Override
    public SnapshotMeta load() {
        return meta;
    }

    @Override
    public String getPath() {
        return directory.toString();
    }

    @Override
    public String generateURIForCopy() {
        return "";
    }

    @Override
    public Set<String> listFiles() {
        return Set.of();
    }

    @Override
    public @Nullable Message getFileMeta(String fileName) {
        return null;
    }

    @Override
    public boolean init(@Nullable Void options) {
        return true;
    }

    @Override
    public void shutdown() {
        // Nothing is open.
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
