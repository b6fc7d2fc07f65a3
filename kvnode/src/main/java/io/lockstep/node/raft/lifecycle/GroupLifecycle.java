package io.lockstep.node.raft.lifecycle;

import com.google.common.base.Throwables;
import io.lockstep.node.base.admission.HeapTooSmallException;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.FatalErrorListener;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.jraft.RaftNode;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether this member still takes part in the Raft group. The member takes part until the first fatal error, or
 * until the group is closed. After that, it neither votes nor answers requests, and no JRaft node is started. Any later
 * errors are only consequences of the stop, so they are not reported.
 */
public final class GroupLifecycle implements FatalErrorListener {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLifecycle.class);

    private enum Phase {
        OPEN,
        FAILED,
        CLOSED
    }

    /** Starts JRaft's node. */
    public interface Starter {
        RaftNode start() throws RaftStartException;
    }

    private final String name;
    private final FatalErrorListener owner;

    /** Written by the thread that finds the first error or closes the group, read by callers' threads. */
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.OPEN);

    /**
     * JRaft's node; null until it has started. Written under the lock by the thread that starts the node, read by
     * callers' threads.
     */
    private volatile @Nullable RaftNode node;

    /** @param name this member's name, for log messages */
    public GroupLifecycle(String name, FatalErrorListener owner) {
        this.name = name;
        this.owner = owner;
    }

    /** Whether the group is neither closed nor stopped by an error; there may be no node yet. */
    public boolean isOpen() {
        return phase.get() == Phase.OPEN;
    }

    public boolean isClosed() {
        return phase.get() == Phase.CLOSED;
    }

    /** Returns JRaft's node, even if it has stopped; null before it has started. */
    @Nullable
    public RaftNode node() {
        return node;
    }

    /** Returns JRaft's node; null before it has started, and once the group has failed or closed. */
    @Nullable
    public RaftNode running() {
        return isOpen() ? node : null;
    }

    /** Starts JRaft's node, unless the group has failed or closed. The lock makes a stop wait for the start. */
    public synchronized void start(Starter starter) throws RaftStartException {
        if (isOpen()) {
            node = starter.start();
        }
    }

    /** Stops the node in the background and notifies the owner, if this is the first error. Any thread. */
    @Override
    public void onFatal(String what, @Nullable Throwable cause) {
        if (cause != null && Throwables.getRootCause(cause) instanceof HeapTooSmallException small) {
            onFatal(String.valueOf(small.getMessage()), null); // a stack trace would hide the advice
            return;
        }
        if (!phase.compareAndSet(Phase.OPEN, Phase.FAILED)) {
            return;
        }
        LOG.error("{} stops: {}", name, what, cause);
        try {
            DaemonThreads.newThread(this::stopNode, "raft-fatal-stop").start();
        } catch (OutOfMemoryError noThread) {
            LOG.error("{} can't create the thread that stops Raft", name); // the owner must still be notified
        }
        try {
            owner.onFatal(what, cause);
        } catch (RuntimeException e) {
            LOG.error("the fatal handler failed", e);
        }
    }

    /**
     * Marks the group as closed. JRaft's node keeps running, so that it can hand over leadership.
     *
     * @return false if the group was already closed
     */
    public boolean close() {
        return phase.getAndSet(Phase.CLOSED) != Phase.CLOSED;
    }

    public synchronized void stopNode() {
        if (node != null) {
            node.stop();
        }
    }
}
