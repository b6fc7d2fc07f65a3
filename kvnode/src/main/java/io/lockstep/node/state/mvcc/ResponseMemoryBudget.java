package io.lockstep.node.state.mvcc;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that a response may use while it is being built. A response is complete in memory before its first
 * byte is sent, so all responses under construction share a quarter of the heap. Short responses are not counted. One
 * thread uses an instance.
 */
public final class ResponseMemoryBudget implements AutoCloseable {
    /** The memory that a key-value pair needs in addition to its bytes. */
    static final int PAIR_BYTES = 100;

    /** A budget without a limit, for ranges that are known to be short. */
    static final ResponseMemoryBudget UNLIMITED =
            new ResponseMemoryBudget(Long.MAX_VALUE, Long.MAX_VALUE, new AtomicLong());

    private static final long SHORT_BYTES = 128 << 10;
    private static final long STEP_BYTES = 1 << 20;

    private static final long MOST_OF_MEMORY = mostOf(MemoryPlan.ofThisProcess());

    /** One batch answers a thousand writes at once, so only their smallest responses are not counted. */
    private static final long SHORT_BYTES_OF_WRITE = 2 << 10;

    /**
     * The limit for the responses of writes together with all unread ones. They can't wait for direct buffers once they
     * are built.
     */
    private static final long MOST_TO_SEND =
            MemoryPlan.ofThisProcess().isReduced() ? MOST_OF_MEMORY * 5 / 4 : MOST_OF_MEMORY * 15 / 8;

    /**
     * The bytes reserved by all responses under construction. Static, because all nodes of a process share its heap.
     */
    private static final AtomicLong TAKEN = new AtomicLong();

    /** The bytes of all long responses in this process that are complete but not yet read by their clients. */
    private static final AtomicLong UNREAD = new AtomicLong();

    private final long most;
    private final long mostOfAll;
    private final AtomicLong taken;
    private final boolean ofWrite;
    private long counted;
    private long inResponse;

    /**
     * @param mostOfAll the limit for all budgets that share the counter {@code taken}
     */
    ResponseMemoryBudget(long most, long mostOfAll, AtomicLong taken) {
        this(most, mostOfAll, taken, false);
    }

    private ResponseMemoryBudget(long most, long mostOfAll, AtomicLong taken, boolean ofWrite) {
        this.ofWrite = ofWrite;
        this.most = most;
        this.mostOfAll = mostOfAll;
        this.taken = taken;
    }

    private static long mostOf(MemoryPlan plan) {
        long ofHeap = plan.budgetedHeapBytes() / 4;
        return plan.isReduced() ? Math.min(ofHeap, plan.directBytes() / 8 * 3) : ofHeap;
    }

    static ResponseMemoryBudget ofMemory() {
        return upTo(MOST_OF_MEMORY);
    }

    /**
     * Returns the budget of a transaction that may write. Such a transaction can't be repeated, so it still gets memory
     * when reads are refused.
     */
    static ResponseMemoryBudget ofWrite() {
        return new ResponseMemoryBudget(MOST_OF_MEMORY, MOST_OF_MEMORY * 3 / 2, TAKEN, true);
    }

    /** Returns a smaller budget, for a response that can be built another way if it exceeds this size. */
    static ResponseMemoryBudget upTo(long bytes) {
        return new ResponseMemoryBudget(Math.min(bytes, MOST_OF_MEMORY), MOST_OF_MEMORY, TAKEN);
    }

    /**
     * Counts a response as waiting for its client to read it; a negative size undoes that. Any thread may call this.
     */
    public static void unread(long bytes) {
        if (Math.abs(bytes) > SHORT_BYTES_OF_WRITE) {
            UNREAD.addAndGet(bytes);
        }
    }

    /**
     * Reserves memory for a part of the response that is being read.
     *
     * @param bytes the size of that part, without the parts that the response already holds
     * @throws KvException.Rejected ANSWER_TOO_LARGE if the response can never fit
     * @throws KvException.Failed TOO_MANY_REQUESTS if other responses use the memory at the moment
     */
    void require(long bytes) {
        if (most == Long.MAX_VALUE || inResponse + bytes <= counted + (ofWrite ? SHORT_BYTES_OF_WRITE : SHORT_BYTES)) {
            return;
        }
        long wanted = inResponse + bytes - counted;
        if (counted + wanted > most) {
            throw new KvException.Rejected(KvError.ANSWER_TOO_LARGE);
        }
        // Reserve ahead, but at most double: many responses of 200 KiB must not count as a megabyte each.
        long step = Math.min(Math.max(wanted, Math.min(counted, STEP_BYTES)), most - counted);
        if (!fits(taken.addAndGet(step), inResponse + bytes)) {
            taken.addAndGet(-step);
            throw new KvException.Failed(KvError.TOO_MANY_REQUESTS);
        }
        counted += step;
    }

    private boolean fits(long takenBytes, long responseBytes) {
        if (!ofWrite) {
            return takenBytes <= mostOfAll && UNREAD.get() <= mostOfAll;
        }
        // Long responses leave some space for short ones.
        long spareBytes = responseBytes <= SHORT_BYTES ? most / 8 : 0;
        return takenBytes <= mostOfAll + spareBytes && takenBytes + UNREAD.get() <= MOST_TO_SEND + spareBytes;
    }

    /** Counts a part that has been read and stays in the response. */
    void keep(long bytes) {
        require(bytes);
        if (most != Long.MAX_VALUE) {
            inResponse += bytes;
        }
    }

    /**
     * Releases the reservation once the response is built. From then on, the code that sends the response accounts for
     * its memory.
     */
    @Override
    public void close() {
        // All readers share the counter, so skip the write in the common case that nothing was reserved.
        if (counted != 0) {
            taken.addAndGet(-counted);
            counted = 0;
        }
    }
}
