package io.lockstep.node.serve.propose;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link SendQueue} on a single thread, which is called the sender thread. Callers and Raft threads pass
 * proposals and events to that thread without locking. They wake the thread only if it will have work to do, because a
 * wake-up costs more than processing a command.
 *
 * <p>The sender thread is one of the event loops of the peer port, which write to the other members anyway. A dedicated
 * thread would cost one more wake-up for each batch.
 */
final class ProposalSender {
    private final ReplicatedLog replication;
    private final FeatureLevelGate levels;
    final LeaderAppender appender;
    private final ProposalForwarder forwarder;

    /** Used by the sender's thread only, as is {@link #looksAgain}. */
    private final SendQueue queue;

    /** Whether a timer is set to recheck the queue. */
    private boolean looksAgain;

    /** Any thread adds to this queue and to {@link #events}; the sender thread drains both. */
    private final Queue<Proposal> arrivals = new ConcurrentLinkedQueue<>();

    private final Queue<Consumer<SendQueue>> events = new ConcurrentLinkedQueue<>();

    /** The total size of {@link #arrivals}. Callers add to it, and the sender thread subtracts. */
    private final AtomicLong arrivedBytes = new AtomicLong();

    /**
     * How many bytes must arrive to wake the sender; 0 if its queue is empty, so that any proposal wakes it. Written by
     * the sender, read by any thread.
     */
    private volatile long wakeFromBytes = SendQueue.NEVER;

    /** The number of pending wake-ups. Any thread increments it; the sender runs until it can reset it to 0. */
    private final AtomicInteger wakes = new AtomicInteger();

    /** Written by {@link #start}, read by any thread. */
    private volatile @Nullable ScheduledExecutorService thread;

    /** Written by the sender, read by the node's clock. */
    private volatile long delayNanos;

    ProposalSender(
            long bootId,
            ProposerLimits.Sending limits,
            ReplicatedLog replication,
            FeatureLevelGate levels,
            AdmissionControl control) {
        this.replication = replication;
        this.levels = levels;
        this.queue = new SendQueue(limits, System.nanoTime());
        this.appender = new LeaderAppender(
                replication,
                this,
                control.newBudget("forwarded_writes", BudgetLimits.withoutQueue(limits.maxForwardedBytes())));
        this.forwarder = new ProposalForwarder(bootId, replication, this);
    }

    /** Starts sending on the given thread. Until then, proposals are only queued. */
    void start(ScheduledExecutorService oneThread) {
        thread = oneThread;
        wake();
    }

    void add(Proposal proposal) {
        arrivals.add(proposal);
        if (arrivedBytes.addAndGet(proposal.bytes) >= wakeFromBytes) {
            wake();
        }
    }

    /** Passes an event to the send queue and wakes the sender. */
    void submit(Consumer<SendQueue> event) {
        events.add(event);
        wake();
    }

    /** Passes an event to the send queue before its next batch. Does not wake the sender if that queue is empty. */
    void submitLazily(Consumer<SendQueue> event) {
        events.add(event);
        if (wakeFromBytes > 0) {
            wake();
        }
    }

    /** See {@link SendWindow#delayNanos}. */
    long delayNanos() {
        return delayNanos;
    }

    /** Makes the sender thread check its queue. */
    void wake() {
        ScheduledExecutorService started = thread;
        if (started != null && wakes.getAndIncrement() == 0) {
            try {
                started.execute(this::work);
            } catch (RejectedExecutionException closing) {
                // The node is closing. Local calls end with the proposer, and forwarded ones with their connections.
            }
        }
    }

    private void work() {
        int seen;
        do {
            seen = wakes.get();
            try {
                while (step()) {
                    // Keep going until there is nothing left to send.
                }
            } catch (RuntimeException | Error e) {
                // The calls of this batch will time out, but those queued behind it must still be sent.
                wakes.set(0);
                retrySoon();
                throw e;
            }
        } while (!wakes.compareAndSet(seen, 0));
    }

    /** Sends the next batches. Returns false if the sender can sleep until it is woken. */
    private boolean step() {
        // While the sender is awake, new proposals need not wake it, but every event must trigger another pass.
        wakeFromBytes = SendQueue.NEVER;
        readInbox();
        RaftLeadership leader = replication.leadership();
        ClusterFeatureLevel level = levels.cluster();
        queue.setShortOfCpu(replication.isShortOfCpu());
        List<ProposalBatch> batches = queue.next(leader, level, System.nanoTime());
        if (delayNanos != queue.delayNanos()) {
            delayNanos = queue.delayNanos();
        }
        for (ProposalBatch batch : batches) {
            if (leader.self()) {
                batch.stamp(replication.wallMillis(), level.minimum(levels.bootstrapLevel()));
                appender.append(batch);
                // Process an immediate refusal by the log first, so that refused commands are not acknowledged.
                readInbox();
                batch.accept();
            } else {
                forwarder.forward(leader.leaderId(), batch);
            }
        }
        return !batches.isEmpty() || !canSleep(queue.missingBytes());
    }

    private void readInbox() {
        for (Consumer<SendQueue> event = events.poll(); event != null; event = events.poll()) {
            event.accept(queue);
        }
        long bytes = 0;
        for (Proposal arrived = arrivals.poll(); arrived != null; arrived = arrivals.poll()) {
            queue.add(arrived);
            bytes += arrived.bytes;
        }
        arrivedBytes.addAndGet(-bytes);
    }

    /** Arranges a wake-up for when {@code missingBytes} have arrived. Returns false if they already have. */
    private boolean canSleep(long missingBytes) {
        if (missingBytes > 0) {
            retrySoon();
        }
        wakeFromBytes = missingBytes;
        return arrivals.isEmpty() || arrivedBytes.get() < missingBytes;
    }

    private void retrySoon() {
        if (!looksAgain) {
            schedule(
                    () -> {
                        looksAgain = false;
                        wake();
                    },
                    SendQueue.PAUSE_NANOS);
            looksAgain = true;
        }
    }

    /** Runs a task on the sender thread, which must have started. */
    void schedule(Runnable task, long delayNanos) {
        try {
            Objects.requireNonNull(thread).schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closing) {
            // The node is closing, which ends the waiting calls.
        }
    }
}
