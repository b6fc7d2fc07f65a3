package io.lockstep.node.raft.group;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.lockstep.node.raft.StateMachine;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.lifecycle.GroupLifecycle;
import io.lockstep.node.raft.lifecycle.LeaderAndMembersView;
import io.lockstep.node.raft.log.GuardedLogStorage;
import io.lockstep.node.raft.snapshot.SnapshotCoordinator;
import io.lockstep.node.raft.timing.StepTracker;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Connects JRaft to Lockstep's state machine. JRaft calls this class on its state machine (FSM) thread, which the rest
 * of the code calls the apply thread.
 *
 * <p>This class must never throw an exception into JRaft. After an exception, JRaft would consider the whole batch of
 * entries applied, release the reads that wait for the batch, and never run the completion callbacks (closures) of its
 * entries. On any failure, this class instead rolls JRaft's iterator back to the last entry that was really applied,
 * and stops the node.
 */
final class JRaftStateMachineAdapter extends StateMachineAdapter {
    private final StateMachine state;
    private final GuardedLogStorage log;
    private final GroupLifecycle life;
    private final LeaderAndMembersView view;
    private final StepTracker applying;
    private final CommitIndexNotifier notifier;
    private final SnapshotCoordinator snapshots;

    JRaftStateMachineAdapter(
            GroupContext context, GuardedLogStorage log, CommitIndexNotifier notifier, SnapshotCoordinator snapshots) {
        this.state = context.state();
        this.life = context.lifecycle();
        this.view = context.view();
        this.applying = view.applying();
        this.log = log;
        this.notifier = notifier;
        this.snapshots = snapshots;
    }

    @Override
    public void onApply(Iterator entries) {
        applying.run(() -> apply(entries));
    }

    private void apply(Iterator entries) {
        List<Closure> done = new ArrayList<>();
        long first = entries.getIndex();
        long index = first;
        try {
            for (; entries.hasNext(); entries.next()) {
                index = entries.getIndex();
                notifier.committed(entries.getTerm(), index);
                if (!log.awaitDurable(index, entries.getTerm())) {
                    stop(entries, first, index, "the log stopped before entry " + index + " was durable", null);
                    return;
                }
                int bytes = entries.getData().remaining();
                state.apply(index, entries.getTerm(), entries.getData());
                log.noteApplied(index, entries.getTerm());
                applying.begin();
                snapshots.trigger().count(bytes);
                Closure closure = entries.done();
                if (closure != null) {
                    done.add(closure);
                }
            }
            state.endOfBatch();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            stop(entries, first, index, "interrupted while applying entry " + index, e);
            return;
        } catch (RuntimeException | Error e) {
            stop(entries, first, index, "applying entry " + index + " failed: " + e, e);
            return;
        }
        for (Closure closure : done) {
            closure.run(Status.OK());
        }
        snapshots.trigger().check();
    }

    /**
     * Rolls the iterator back and stops the node. The batch's proposals end with an unknown outcome: they are
     * committed, but not applied here.
     */
    private void stop(Iterator entries, long first, long index, String what, @Nullable Throwable cause) {
        long applied = Math.max(state.appliedIndex(), first - 1);
        entries.setErrorAndRollback(Math.max(1, index - applied), new Status(RaftError.ESTATEMACHINE, "%s", what));
        life.onFatal(what, cause);
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        applying.run(() -> snapshots.write(writer, done));
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        return applying.step(() -> snapshots.install(reader));
    }

    @Override
    public void onLeaderStart(long term) {
        applying.run(() -> view.leading(term));
    }

    @Override
    public void onLeaderStop(Status status) {
        applying.run(view::notLeading);
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        applying.run(() -> view.following(context.getLeaderId(), context.getTerm()));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        applying.run(view::leaderless);
    }

    @Override
    public void onError(RaftException error) {
        life.onFatal("the consensus stopped: " + error.getStatus(), error);
    }

    @Override
    public void onShutdown() {
        // GroupLifecycle started the shutdown, so there is nothing to report.
    }
}
