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
 * Receives a snapshot on a thread of the group, in the form that JRaft expects. JRaft reads the status and the reader
 * after {@link #join}. Without a reader the leader offers its snapshot again, and the status EIO stops the node.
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
