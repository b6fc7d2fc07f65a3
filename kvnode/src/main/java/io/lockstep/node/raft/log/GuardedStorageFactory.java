package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.lockstep.node.raft.timing.StepTracker;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes JRaft use Lockstep's storage classes for the log, the vote and the snapshots, which add safety checks to
 * JRaft's own. There is one factory per node.
 */
public final class GuardedStorageFactory extends DefaultJRaftServiceFactory {
    /**
     * The group that the storages belong to.
     *
     * @param isRunning false while it starts or stops, which must not wait for disk space
     */
    public record Owner(BooleanSupplier isRunning, Consumer<String> onBroken) {}

    private final GuardedLogStorage log;
    private final Owner owner;
    private final Function<NodeOptions, SnapshotStorage> snapshots;
    private final VoteWriteListener voteListener;
    private final StepTracker voteWrites = new StepTracker();
    /** Written by the thread that starts JRaft, read by any thread that needs the term. */
    private volatile @Nullable GuardedVoteStorage votes;

    public GuardedStorageFactory(
            GuardedLogStorage log,
            Owner owner,
            Function<NodeOptions, SnapshotStorage> snapshots,
            VoteWriteListener voteListener) {
        this.voteListener = voteListener;
        this.snapshots = snapshots;
        this.log = log;
        this.owner = owner;
    }

    /** The current term, as last made durable. */
    public long term() {
        GuardedVoteStorage current = votes;
        return current == null ? 0 : current.term();
    }

    /** Returns the tracker of the disk writes of term and vote. JRaft holds its lock during each write. */
    public StepTracker voteWrites() {
        return voteWrites;
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        return log;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        GuardedVoteStorage storage = new GuardedVoteStorage(Path.of(uri), voteWrites, voteListener, owner);
        votes = storage;
        return storage;
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        return snapshots.apply(options);
    }
}
