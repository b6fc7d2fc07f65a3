package io.lockstep.node.raft.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.google.protobuf.Message;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An object that looks to JRaft like a snapshot taken at the applied index, but has no files. It makes JRaft start from
 * the state on disk instead of from the newest real snapshot.
 *
 * <p><b>Problem.</b> JRaft does not store an applied index. At startup, it assumes that the state is as old as the
 * newest snapshot, and reads all later entries again. There can be up to 500,000 such entries, most of which have
 * already been applied. Reading them takes seconds at each start.
 *
 * <p><b>Rule.</b> When JRaft starts and opens the newest snapshot, it is given this object instead. The index and the
 * term come from the log entry at the applied index, and the members come from the last configuration entry before that
 * index.
 *
 * <p><b>Why it is safe.</b> The pseudo-snapshot is never sent to another member. To send a snapshot, JRaft opens the
 * snapshot storage again, and then gets the real snapshot. All entries after the real snapshot are still available,
 * because {@code GuardedLogStorage} never truncates the log beyond the real snapshot.
 *
 * <p>JRaft's behaviour differs in two ways from a start with a real snapshot:
 *
 * <ul>
 *   <li>Saving a snapshot normally truncates the log up to the previous snapshot. The first snapshot after a start
 *       truncates it up to the pseudo-snapshot instead, apart from the entries that are always kept (the truncation
 *       lag).
 *   <li>If a snapshot is requested before any new entry has been applied, the request succeeds without writing any
 *       files, because JRaft finds nothing new to save.
 * </ul>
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
