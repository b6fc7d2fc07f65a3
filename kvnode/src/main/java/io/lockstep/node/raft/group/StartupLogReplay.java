package io.lockstep.node.raft.group;

import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.StateMachine;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.log.GuardedLogStorage;
import io.lockstep.node.raft.log.LogReader;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/**
 * Replays the log at startup, up to the last entry that this member had applied before it stopped. The replay does not
 * need any other member.
 *
 * <p><b>Problem.</b> The state on disk is only as recent as its last flush, which may have been an hour ago. The log
 * contains the later entries, but JRaft applies them only after a leader has confirmed that they are committed. If no
 * majority is available, stale reads would miss that hour of writes.
 *
 * <p><b>Rule.</b> The last applied entry is recorded in the log's watermark file ({@code log.mark}), which is synced
 * every two seconds. At startup, this class applies the log up to the recorded entry before JRaft runs.
 *
 * <p><b>Why it is safe.</b> An entry that was applied is committed. If the log contains an entry with the recorded
 * index and term, Raft guarantees that all earlier entries in the log match the committed ones too. If the record is
 * lost or outdated, the only consequence is that more entries wait for the leader's confirmation.
 */
final class StartupLogReplay {
    static final int SYNC_SECONDS = 2;

    private final GroupContext context;

    /** Only the watchdog's timer uses this and the next field. */
    private long syncedIndex;

    private CompletableFuture<Void> syncing = CompletableFuture.completedFuture(null);

    StartupLogReplay(GroupContext context) {
        this.context = context;
    }

    /** The log must have passed its checks, and the state must not be older than the newest snapshot. */
    static void replay(GuardedLogStorage log, StateMachine state) throws RaftStartException {
        long last = log.notedApplied();
        if (last <= state.appliedIndex()) {
            return;
        }
        LogReader reader = new LogReader(log);
        try {
            for (long index = state.appliedIndex() + 1; index <= last; index++) {
                LogReader.Entry entry =
                        reader.entry(index).orElseThrow(() -> new IllegalStateException("an entry is unreadable"));
                if (!entry.data().isEmpty()) {
                    state.apply(index, entry.term(), entry.data().asReadOnlyByteBuffer());
                }
            }
            state.endOfReplay();
        } catch (RuntimeException e) {
            throw new RaftStartException(
                    "the log can't be replayed up to entry " + last + ": " + ExceptionMessages.of(e), e);
        }
    }

    /** Syncs the recorded applied index in the background, if it has changed. Does not block. */
    void syncSoon() {
        RaftNode node = context.lifecycle().running();
        if (node != null && syncing.isDone() && context.state().appliedIndex() != syncedIndex) {
            syncedIndex = context.state().appliedIndex();
            syncing = CompletableFuture.runAsync(() -> sync(node.log()), context.background());
        }
    }

    private void sync(GuardedLogStorage log) {
        try {
            log.syncApplied();
        } catch (UncheckedIOException e) {
            context.lifecycle()
                    .onFatal(
                            "the log's watermark file can't be synced: " + ExceptionMessages.of(e) + "; check the disk",
                            e);
        }
    }
}
