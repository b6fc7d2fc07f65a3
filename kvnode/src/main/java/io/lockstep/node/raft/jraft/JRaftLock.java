package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.google.common.util.concurrent.Uninterruptibles;
import io.lockstep.node.raft.timing.StepTracker;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/**
 * Lets event loops acquire JRaft's lock without the risk of waiting for the disk.
 *
 * <p>JRaft holds its lock while it syncs a term or a vote, which can take long on a slow disk. This class therefore
 * tries to acquire the lock repeatedly, each time with a short timeout, and gives up as soon as such a write has begun.
 * The lock is reentrant, so while the caller holds it, the caller's own calls to JRaft do not wait.
 */
final class JRaftLock {
    private static final long TURN_MILLIS = 5;

    private final Lock lock;
    private final StepTracker voteWrites;

    JRaftLock(NodeImpl jraft, StepTracker voteWrites) {
        this.voteWrites = voteWrites;
        this.lock = JRaftInternals.get().writeLock(jraft);
    }

    /** Runs the call under the lock. Returns false without running it if that would mean waiting for the disk. */
    boolean tryRun(Runnable call) {
        do {
            if (StepTracker.isBusy(voteWrites.stepCounter())) {
                return false;
            }
        } while (!Uninterruptibles.tryLockUninterruptibly(lock, TURN_MILLIS, TimeUnit.MILLISECONDS));
        try {
            call.run();
            return true;
        } finally {
            lock.unlock();
        }
    }
}
