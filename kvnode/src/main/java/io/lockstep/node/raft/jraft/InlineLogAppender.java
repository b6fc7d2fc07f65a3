package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.RaftError;
import java.nio.ByteBuffer;

/**
 * Appends an entry to the leader's log and sends it to the followers, all on the calling thread.
 *
 * <p>JRaft's public method, {@link NodeImpl#apply}, involves several threads. It hands the entry to a thread that
 * collects entries into batches. That thread wakes one thread per follower, and each of those wakes the event loop to
 * send the entry. Lockstep needs none of these steps, because its entries are already batches, and they are proposed on
 * that same event loop.
 *
 * <p>This class therefore directly calls the private JRaft method that the batching thread would call. That method
 * checks the role and the term under JRaft's lock, and refuses the entry if the log has no space for it.
 */
public final class InlineLogAppender {
    private final NodeImpl jraft;
    private final JRaftLock lock;

    InlineLogAppender(NodeImpl jraft, JRaftLock lock) {
        this.lock = lock;
        this.jraft = jraft;
    }

    /** Waits for JRaft's lock, but not for the disk. If the entry is refused, the closure runs before this returns. */
    public void append(ByteBuffer data, long term, Closure closure) {
        LogEntry logEntry = new LogEntry();
        logEntry.setData(data);
        GroupExecutor.runWithInlineTasks(() -> {
            if (!lock.tryRun(() -> JRaftInternals.get().append(jraft, logEntry, term, closure))) {
                // A member that writes a term or a vote has stepped down.
                closure.run(new Status(RaftError.EPERM, "Is not leader."));
            }
        });
    }
}
