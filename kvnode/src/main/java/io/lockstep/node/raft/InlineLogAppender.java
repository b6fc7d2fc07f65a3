package io.lockstep.node.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.RaftError;
import com.google.common.base.Throwables;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Appends an entry to the leader's log and sends it to the followers, on the calling thread.
 *
 * <p>{@link NodeImpl#apply} passes an entry to a thread that gathers batches, which wakes a thread for each follower,
 * which wakes the event loop to send it. Our entries are batches already, and come from that event loop. So this class
 * calls the private method that the first of those threads would call. It checks the role and the term under JRaft's
 * lock, and refuses an entry if the log has no space.
 */
final class InlineLogAppender {
    private final NodeImpl jraft;
    private final JRaftLock lock;
    private final Method execute;
    private final Constructor<?> newTask;
    private final Field entry;
    private final Field done;
    private final Field expectedTerm;

    InlineLogAppender(NodeImpl jraft, JRaftLock lock) {
        this.lock = lock;
        this.jraft = jraft;
        try {
            Class<?> task = Class.forName(NodeImpl.class.getName() + "$LogEntryAndClosure");
            execute = opened(NodeImpl.class.getDeclaredMethod("executeApplyingTasks", List.class));
            newTask = opened(task.getDeclaredConstructor());
            entry = opened(task.getDeclaredField("entry"));
            done = opened(task.getDeclaredField("done"));
            expectedTerm = opened(task.getDeclaredField("expectedTerm"));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this is not the JRaft that Lockstep needs: use jraft-core 1.4.1", e);
        }
    }

    private static <T extends AccessibleObject> T opened(T member) {
        member.setAccessible(true);
        return member;
    }

    /** Waits for JRaft's lock, but not for the disk. If the entry is refused, the closure runs before this returns. */
    void append(ByteBuffer data, long term, Closure closure) {
        LogEntry logEntry = new LogEntry();
        logEntry.setData(data);
        GroupExecutor.runWithInlineTasks(() -> {
            if (!lock.tryRun(() -> execute(logEntry, term, closure))) {
                // A member that writes a term or a vote has stepped down.
                closure.run(new Status(RaftError.EPERM, "Is not leader."));
            }
        });
    }

    private void execute(LogEntry logEntry, long term, Closure closure) {
        try {
            Object task = newTask.newInstance();
            entry.set(task, logEntry);
            done.set(task, closure);
            expectedTerm.setLong(task, term);
            execute.invoke(jraft, List.of(task));
        } catch (ReflectiveOperationException e) {
            if (e instanceof InvocationTargetException thrown) {
                Throwables.throwIfUnchecked(thrown.getTargetException());
            }
            throw new IllegalStateException(e);
        }
    }
}
