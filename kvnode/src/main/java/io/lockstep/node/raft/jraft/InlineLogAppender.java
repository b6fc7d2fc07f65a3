package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.RaftError;
import java.nio.ByteBuffer;

/**
 * Appends an entry to the leader's log and sends it to the followers, on the calling thread.
 *
 * <p>{@link NodeImpl#apply} passes an entry to a thread that gathers batches, which wakes a thread for each follower,
 * which wakes the event loop to send it. Our entries are batches already, and come from that event loop. So this class
 * calls the private method that the first of those threads would call. It checks the role and the term under JRaft's
 * lock, and refuses an entry if the log has no space.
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
