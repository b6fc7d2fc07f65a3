package io.lockstep.node.raft.snapshot;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Implements JRaft's interface for receiving a snapshot, and runs the download on a thread of the Raft group.
 *
 * <p>After {@link #join} returns, JRaft reads this task's status and its snapshot reader. If there is no reader, the
 * download has failed, and the leader offers its snapshot again. If the status is EIO, the node stops.
 */
final class SnapshotCopyTask extends SnapshotCopier {
    private final VerifyingSnapshotStorage storage;
    private final RemoteSnapshot remote;
    private final String groupId;
    private final CountDownLatch done = new CountDownLatch(1);
    private @Nullable SnapshotReader reader;

    SnapshotCopyTask(VerifyingSnapshotStorage storage, RemoteSnapshot remote, String groupId) {
        this.storage = storage;
        this.remote = remote;
        this.groupId = groupId;
    }

    @Override
    public void start() {
        ThreadPoolsFactory.runInThread(groupId, this::receive);
    }

    private void receive() {
        try {
            reader = storage.receive(remote);
        } catch (IOException e) {
            setError(RaftError.EIO, "the leader's snapshot can't be stored: %s", ExceptionMessages.of(e));
        } finally {
            done.countDown();
        }
    }

    /** Does not interrupt the thread: that would close its file, and look like a broken disk. */
    @Override
    public void cancel() {
        remote.cancel();
    }

    @Override
    public void join() throws InterruptedException {
        done.await();
    }

    @Override
    public @Nullable SnapshotReader getReader() {
        return reader;
    }

    @Override
    public void close() {
        cancel();
    }
}
