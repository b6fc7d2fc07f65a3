package io.lockstep.node.rpc.response;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.state.mvcc.ResponseMemoryBudget;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory for responses that clients have not read yet, with a share for each client. A read reserves the size of its
 * response, or waits until it can. A write can't wait once it has happened, so its response is counted even beyond the
 * limit. Any thread may call.
 */
public final class ResponseMemory {
    /** A response up to this size needs no reservation, since the limit on open calls bounds all of them. */
    public static final int SMALL_BYTES = 2 << 10;

    private static final int RECLAIMED_FRACTION = 8;

    private final long capacity;
    private final Budget budget;
    private final SlowClients slowClients;
    private final LongAdder heldBytes = new LongAdder();

    /** How many reads of each client wait. Updated by the threads that read and release; read by the ticking thread. */
    private final Map<ClientId, Integer> waiting = new ConcurrentHashMap<>();

    /** @param waitingForDisk the client whose response lacks the disk space that unread responses hold */
    public ResponseMemory(
            BudgetLimits limits,
            AdmissionControl admission,
            SlowClients slowClients,
            Supplier<Optional<ClientId>> waitingForDisk) {
        this.capacity = limits.capacity();
        this.slowClients = slowClients;
        this.budget = admission.newBudget("answer_memory", limits);
        slowClients.measure(SlowClients.Kind.RESPONSE, () -> shortage(waitingForDisk.get()));
    }

    /**
     * Returns the empty reservation of a new call.
     *
     * @param reader null for a caller in this process
     * @param weight how many bytes of the limit each byte of the response takes
     */
    public Reservation open(@Nullable Reader reader, int weight) {
        return new Reservation(reader, weight);
    }

    /** The client of a call. Any thread may call. */
    public interface Reader {
        /** Returns a number that grows while the client reads. */
        long sentProgress();

        /**
         * Ends the call, and drops what it has not sent.
         *
         * @param isStalled whether the client has stopped reading, and is not just slow
         */
        void abort(boolean isStalled);
    }

    private SlowClients.Shortage shortage(Optional<ClientId> waitingForDisk) {
        Set<ClientId> starved = new HashSet<>(waiting.keySet());
        waitingForDisk.ifPresent(starved::add);
        if (heldBytes() > capacity) {
            starved.add(ClientId.NODE);
        }
        return new SlowClients.Shortage(starved.isEmpty() ? 0 : capacity / RECLAIMED_FRACTION, starved);
    }

    /** Returns the size of the responses that are being sent, without the small ones. */
    public long heldBytes() {
        return heldBytes.sum();
    }

    /**
     * One call's part of the memory. One thread at a time works for the call, while its event loop may close it. A
     * permit changes outside the lock, because other calls continue on the thread that frees memory.
     */
    public final class Reservation {
        private final @Nullable Reader reader;
        private final int weight;
        private Budget.@Nullable Permit permit;
        private SlowClients.@Nullable Wait unread;
        private long reservedBytes;
        private long sendingBytes;
        private boolean closed;

        private Reservation(@Nullable Reader reader, int weight) {
            this.reader = reader;
            this.weight = weight;
        }

        /** Returns false if the call must {@link #await} the memory for this response. */
        public boolean tryReserve(Supplier<ClientId> client, long bytes) {
            // A response that has grown a little while it waited keeps its turn.
            if (bytes <= SMALL_BYTES || bytes <= reservedBytes + reservedBytes / 4) {
                return true;
            }
            release();
            Budget.Permit granted = budget.tryAcquire(client.get(), bytes * weight);
            if (granted != null) {
                keep(granted, bytes);
            }
            return granted != null;
        }

        /** Releases what the call holds, and waits for this much. May fail with TOO_MANY_REQUESTS. */
        public CompletableFuture<Void> await(
                ClientId client, long bytes, BiFunction<Budget, Long, CompletableFuture<Budget.Permit>> acquire) {
            release();
            waiting.merge(client, 1, Integer::sum);
            return acquire.apply(budget, bytes * weight)
                    .whenComplete((granted, failure) ->
                            waiting.computeIfPresent(client, (same, reads) -> reads == 1 ? null : reads - 1))
                    .thenAccept(granted -> keep(granted, bytes));
        }

        private void keep(Budget.Permit granted, long bytes) {
            reservedBytes = bytes;
            synchronized (this) {
                if (!closed) {
                    permit = granted;
                    return;
                }
            }
            granted.release();
        }

        /**
         * Counts a response that is passed to the connection, and starts its timeout.
         *
         * @param memoryBytes less than {@code responseBytes} if the response is sent from a file
         */
        public void sending(Supplier<ClientId> client, long memoryBytes, long responseBytes) {
            if (memoryBytes > SMALL_BYTES || reservedBytes > 0) {
                hold(client.get(), memoryBytes, responseBytes, true);
            }
        }

        /** Counts a chunk instead of the one before. Its stream has a timeout of its own. */
        public void sendingChunk(ClientId client, long bytes) {
            hold(client, bytes, bytes, false);
        }

        private void hold(ClientId client, long memoryBytes, long responseBytes, boolean hasTimeout) {
            Budget.Permit held;
            synchronized (this) {
                if (closed) {
                    return;
                }
                held = permit == null ? budget.charge(client, 0) : permit;
                permit = held;
                setSending(memoryBytes);
                if (reader != null) {
                    unread =
                            slowClients.newWait(SlowClients.Kind.RESPONSE, client, reader::sentProgress, reader::abort);
                    if (!hasTimeout) {
                        unread.removeTimeout();
                    }
                    unread.hold(responseBytes);
                    unread.begin();
                }
            }
            held.resize(memoryBytes * weight);
        }

        /** Replaces what was being sent. */
        private void setSending(long bytes) {
            if (unread != null) {
                unread.end();
                unread = null;
            }
            heldBytes.add(bytes - sendingBytes);
            ResponseMemoryBudget.unread(-sendingBytes);
            ResponseMemoryBudget.unread(bytes);
            sendingBytes = bytes;
        }

        /** Releases the memory between two responses of a stream. */
        public void release() {
            reservedBytes = 0;
            free(false);
        }

        /** Releases the memory once the response is sent or dropped. May be repeated. */
        public void close() {
            free(true);
        }

        private void free(boolean forGood) {
            Budget.Permit held;
            synchronized (this) {
                closed |= forGood;
                held = permit;
                if (held == null) {
                    return;
                }
                permit = null;
                setSending(0);
            }
            held.release();
        }
    }
}
