package io.lockstep.node.raft.snapshot;

import io.lockstep.node.raft.lifecycle.GroupContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the contents of the snapshots that this member sends or receives. Snapshots are not verified when they are
 * saved, because most of them are never sent.
 *
 * <p>A receiver refuses a damaged snapshot, but the leader would then send the same snapshot again and again. The
 * leader therefore also verifies a snapshot while sending it. If the snapshot is damaged, the leader next verifies its
 * own state, which shares most of its files with the snapshot. If the state is damaged too, the leader transfers
 * leadership (see {@code LeadershipPolicy}). If the state is intact, the leader saves a new snapshot.
 */
final class SnapshotVerifier implements VerifyingSnapshotStorage.Contents {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotVerifier.class);

    private final GroupContext context;
    private final Runnable save;
    /** Set by the thread of JRaft that sends a snapshot, cleared by the background thread that has verified it. */
    private final AtomicBoolean verifying = new AtomicBoolean();

    SnapshotVerifier(GroupContext context, Runnable save) {
        this.context = context;
        this.save = save;
    }

    @Override
    public void verifyReceived(Path checkpoint) throws IOException {
        try {
            context.state().verify(checkpoint);
        } catch (IOException e) {
            throw new IOException("the leader's snapshot is refused: " + e.getMessage(), e);
        }
    }

    @Override
    public void onOpened(Path snapshot) {
        if (context.view().leads() && !context.state().isDamaged() && verifying.compareAndSet(false, true)) {
            context.background().execute(() -> {
                try {
                    verifySent(snapshot);
                } catch (IOException | RuntimeException e) {
                    LOG.warn("the snapshot can't be replaced with a new one: {}", e.getMessage());
                } finally {
                    verifying.set(false);
                }
            });
        }
    }

    private void verifySent(Path snapshot) throws IOException {
        try {
            context.state().verify(SnapshotFiles.checkpointIn(snapshot));
        } catch (IOException e) {
            LOG.warn("the snapshot {} can't be verified: {}", snapshot, e.getMessage());
            context.state().verify();
            save.run();
        }
    }
}
