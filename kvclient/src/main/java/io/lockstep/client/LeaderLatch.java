package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.lock.ElectionCandidate;
import io.lockstep.client.internal.lock.LockQueueEntry;
import io.lockstep.client.internal.lock.ManagedLockAcquisition;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A candidate of an election that campaigns for as long as it runs, and again after each loss. Of all latches with the
 * same name, one leads. The client manages the lease; see {@link KvClientBuilder#leaseTtl}.
 *
 * <pre>{@code
 * LeaderLatch latch = keys.latch("reporter").start();
 * latch.term().ifPresent(term -> {
 *     String report = "orders: " + keys.list("orders/").count();
 *     keys.commit(Txn.when(term.leads()).then(Op.put("report", report)));
 * });
 * }</pre>
 *
 * <p>If the cluster refuses the campaign, for example for lack of a permission, the latch keeps trying. It passes the
 * failure once to the uncaught exception handler of a client thread, which prints it by default. Closing the client
 * stops the latch. Thread safe.
 */
public final class LeaderLatch implements AutoCloseable {
    private final ElectionCandidate candidate;

    /**
     * One uninterrupted period in which a latch leads. A term that has ended never resumes, even if its latch leads
     * again. Thread safe.
     */
    public static final class Term {
        private final LockQueueEntry entry;

        private Term(LockQueueEntry entry) {
            this.entry = entry;
        }

        /** Returns a condition that is true until this term ends. It works in the transactions of every keyspace. */
        public Compare leads() {
            return Compare.whole(entry.held());
        }

        /** Returns a fencing token for other systems. Each later term, of any latch with this name, has a higher one. */
        public long revision() {
            return entry.token();
        }

        /** Like {@link LeaderLatch#isLeader}, but once the result is false, it stays false. */
        public boolean isLeader() {
            return entry.isHeld();
        }
    }

    LeaderLatch(ClientComponents parts, KeyspaceBackend backend, String name, String value) {
        ByteString stored = backend.prefix().nonEmptyName(name);
        ManagedLockAcquisition acquisition = new ManagedLockAcquisition(
                parts.caller(), parts.managedLease(), stored, ByteString.copyFromUtf8(value));
        this.candidate = new ElectionCandidate(acquisition, backend::observeRevision);
    }

    /**
     * Starts to campaign, unless it runs already, and returns this latch. It neither blocks nor fails while the cluster
     * is down.
     */
    public LeaderLatch start() {
        candidate.start();
        return this;
    }

    /**
     * Resigns and stops campaigning. The latch may be started again. If it is the leader, this blocks for a few seconds
     * at most; the client then keeps trying to resign until the lease ends.
     */
    public void stop() {
        BlockingCallAdapter.awaitRelease(candidate.stop());
    }

    /** The same as {@link #stop}. */
    @Override
    public void close() {
        stop();
    }

    /** Whether this latch is started, so that it is campaigning or leading. */
    public boolean isRunning() {
        return candidate.isRunning();
    }

    /**
     * Whether this latch is the leader. This sends no request. It turns false before the lease can expire, as measured
     * by this process's clock, and about a second after another client has deleted the key or revoked the lease.
     */
    public boolean isLeader() {
        return candidate.leading() != null;
    }

    /**
     * Returns the current term, or nothing if this latch {@linkplain #isLeader does not lead}. A task begins with this
     * call, and fences all its writes with the result.
     */
    public Optional<Term> term() {
        return Optional.ofNullable(candidate.leading()).map(Term::new);
    }

    /** Waits until this latch leads. Returns false after the timeout, or if the latch is stopped meanwhile. */
    public boolean await(Duration timeout) throws InterruptedException {
        requireNonNull(timeout, "timeout");
        BlockingCallAdapter.refuseEventLoop();
        return candidate.await(timeout);
    }

    /**
     * Adds a listener, and returns this latch. The listener gets true when the latch becomes the leader, or leads
     * already, and false when the leadership ends. Each listener gets every change in order, on a thread that it may
     * block. What it throws goes to that thread's uncaught exception handler.
     */
    public LeaderLatch onChange(Consumer<Boolean> listener) {
        candidate.onChange(requireNonNull(listener, "listener"));
        return this;
    }
}
