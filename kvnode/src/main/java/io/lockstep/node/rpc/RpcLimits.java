package io.lockstep.node.rpc;

import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.rpc.response.ResponseMemoryLimits;
import java.time.Duration;

/** The limits of the client port. A call that exceeds one is rejected, unless its description says otherwise. */
public record RpcLimits(Requests requests, Reads reads, Calls calls, Streams streams, Slow slow) {
    public RpcLimits(Requests requests, Reads reads, Calls calls, Streams streams) {
        this(requests, reads, calls, streams, new Slow(Duration.ZERO, Duration.ZERO));
    }

    /**
     * The thresholds above which a call is logged as slow.
     *
     * @param work for the time that this member spends on reading or applying
     * @param call for the call's total time; zero turns the log off
     */
    public record Slow(Duration work, Duration call) {}

    /**
     * Limits of a single request.
     *
     * @param maxBytes the largest serialised write; etcd's {@code --max-request-bytes}
     * @param maxTxnOps the most comparisons of a transaction, and the most operations of each branch; a nested
     *     transaction may have as many as its parent leaves unused; etcd's {@code --max-txn-ops}
     * @param timeout how long a call may take if its client sets no earlier deadline
     */
    public record Requests(int maxBytes, int maxTxnOps, Duration timeout) {}

    /**
     * Limits of the read pool, which runs the reads that may take long.
     *
     * @param threads the size of the pool
     * @param maxWaiting how many reads may wait for a thread, and how many for the memory of their responses
     * @param maxQueueWait how long a read may wait for each of them
     */
    public record Reads(int threads, int maxWaiting, Duration maxQueueWait) {
        public BudgetLimits budgetOf(long capacity) {
            return new BudgetLimits(capacity, maxWaiting, maxQueueWait);
        }
    }

    /**
     * Limits on concurrent calls.
     *
     * @param maxPerConnection the limit for one connection; the client queues further calls, at no cost to this node
     * @param maxOpen the limit for all connections; further calls are rejected as "too many requests"
     * @param maxResponseBytes the total size of responses that clients have not read yet; above it, reads wait
     */
    public record Calls(int maxPerConnection, int maxOpen, long maxResponseBytes) {}

    /**
     * Limits on watches and other streams.
     *
     * @param maxOpen the limit for all connections; further streams are rejected as "too many requests"
     * @param leaderlessTimeout a stream that requires a leader ends when this node has known none for this long
     * @param unreadTimeout a stream ends when responses are waiting and its client has read none for this long
     * @param maxWatchBytes the memory of all watches with their keys; further watches are refused
     */
    public record Streams(int maxOpen, Duration leaderlessTimeout, Duration unreadTimeout, long maxWatchBytes) {
        public Streams(int maxOpen, Duration leaderlessTimeout, Duration unreadTimeout) {
            this(
                    maxOpen,
                    leaderlessTimeout,
                    unreadTimeout,
                    MemoryPlan.ofThisProcess().budgetedHeapBytes() / 5);
        }
    }

    /** How much larger than its request a gRPC message may be; the same as in etcd. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

    /** Returns the limits with the given settings. The other limits are fixed, or follow from the machine. */
    public static RpcLimits of(int maxRequestBytes, int maxTxnOps, int maxCallsPerConnection) {
        return new RpcLimits(
                new Requests(maxRequestBytes, maxTxnOps, Duration.ofSeconds(7)),
                new Reads(Math.max(2, MemoryPlan.ofThisProcess().processors()), 32_768, Duration.ofSeconds(30)),
                new Calls(
                        maxCallsPerConnection,
                        MemoryPlan.ofThisProcess().reduced(32_768),
                        ResponseMemoryLimits.ofThisProcess().responseBytes()),
                new Streams(MemoryPlan.ofThisProcess().reduced(65_536), Duration.ofSeconds(3), Duration.ofMinutes(5)));
    }

    public RpcLimits with(Reads other) {
        return new RpcLimits(requests, other, calls, streams, slow);
    }

    public RpcLimits with(Streams other) {
        return new RpcLimits(requests, reads, calls, other, slow);
    }

    public RpcLimits with(Slow other) {
        return new RpcLimits(requests, reads, calls, streams, other);
    }

    /** Returns these limits with the timeout of streams without a leader set to three election timeouts, as in etcd. */
    public RpcLimits withElectionTimeout(Duration electionTimeout) {
        return with(new Streams(
                streams.maxOpen(), electionTimeout.multipliedBy(3), streams.unreadTimeout(), streams.maxWatchBytes()));
    }

    /** The largest message that gRPC accepts; it answers a larger one with ResourceExhausted. */
    public int maxMessageBytes() {
        return requests.maxBytes() + MESSAGE_OVERHEAD_BYTES;
    }
}
