package io.lockstep.node.rpc.response;

import io.lockstep.node.base.admission.MemoryPlan;

/**
 * The memory available for output that clients have not read yet. Output is built on the heap, and then waits in direct
 * buffers, which client and peer connections share. Either memory may be the tighter limit.
 */
public record ResponseMemoryLimits(long heapBytes, long directBytes) {
    /** By default, a larger response goes through a file. */
    public static final int MAX_HELD_BYTES = 4 << 20;

    /** The memory of a response while it is sent from its file. */
    public static final int FILE_SENDING_BYTES = 512 << 10;

    public static ResponseMemoryLimits ofThisProcess() {
        return new ResponseMemoryLimits(
                MemoryPlan.ofThisProcess().budgetedHeapBytes(),
                MemoryPlan.ofThisProcess().directBytes());
    }

    /**
     * The limit for unread responses of calls. This limit and {@link #httpBytes} add up to little more than half of the
     * direct memory. The other half is needed for the rounding up of buffers, and for streams, requests and peers.
     */
    public long responseBytes() {
        return Math.min(256L << 20, Math.min(heapBytes / 4, directBytes / 8 * 3));
    }

    /** The limit for requests that have not arrived whole. Peers need a larger share of a small member's buffers. */
    public long arrivingBytes() {
        return directBytes / 8 * (MemoryPlan.ofThisProcess().isReduced() ? 2 : 3);
    }

    /** How many responses may be built in direct memory at once. {@link #responseBytes} counts only complete ones. */
    public int directScans() {
        return (int) Math.min(Integer.MAX_VALUE, directBytes / 8 / MAX_HELD_BYTES);
    }

    /** The limit for the unfinished requests and unread responses of all HTTP/1 connections. */
    public long httpBytes() {
        return responseBytes() / 2;
    }
}
