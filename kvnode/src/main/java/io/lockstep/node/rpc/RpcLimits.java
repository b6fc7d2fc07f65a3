package io.lockstep.node.rpc;

import java.time.Duration;

/** What clients may ask of the client port, by subject. Whatever exceeds a limit is rejected, unless its description says otherwise. */
public record RpcLimits(Requests requests, Reads reads, Calls calls, Streams streams) {
    /**
     * Limits of a single request.
     *
     * @param maxBytes the largest serialised write; etcd's {@code --max-request-bytes}
     * @param maxTxnOps the most comparisons of a transaction, and the most steps of each branch; nested transactions get what is left;
     *     etcd's {@code --max-txn-ops}
     * @param timeout how long a call may take if its client sets no earlier deadline
     */
    public record Requests(int maxBytes, int maxTxnOps, Duration timeout) {}

    /**
     * Reads that may take long, and so run on the read pool.
     *
     * @param threads of the pool
     * @param maxWaiting reads that wait for a thread; one more is rejected as "too many requests"
     * @param maxQueueWait how long a read waits for a thread, but at most half of the time that its call has
     */
    public record Reads(int threads, int maxWaiting, Duration maxQueueWait) {}

    /**
     * Calls that are open at the same time.
     *
     * @param maxPerConnection the client keeps further calls back, where their own deadlines end them at no cost here
     * @param maxOpen on all connections; one more is rejected as "too many requests"
     * @param maxAnswerBytes of answers that their clients have not read yet; beyond it reads are rejected
     */
    public record Calls(int maxPerConnection, int maxOpen, long maxAnswerBytes) {}

    /**
     * Watches and other streams.
     *
     * @param maxOpen on all connections; one more is rejected as "too many requests"
     * @param leaderlessPatience a stream whose client asked for a leader ends when none was known for this long
     * @param unreadPatience a stream ends when answers wait and its client has read none for this long
     */
    public record Streams(int maxOpen, Duration leaderlessPatience, Duration unreadPatience) {}

    /** How much larger than its request a gRPC message may be; the same as in etcd. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

    public static RpcLimits defaults() {
        Runtime jvm = Runtime.getRuntime();
        return new RpcLimits(
                new Requests(1536 * 1024, 128, Duration.ofSeconds(7)),
                new Reads(Math.max(2, jvm.availableProcessors()), 4096, Duration.ofSeconds(1)),
                new Calls(8192, 32_768, NetworkMemory.ofThisProcess().answerBytes()),
                new Streams(65_536, Duration.ofSeconds(3), Duration.ofMinutes(5)));
    }

    /** The same limits with those that have a setting. */
    public RpcLimits with(int maxRequestBytes, int maxTxnOps, int maxCallsPerConnection) {
        return new RpcLimits(
                new Requests(maxRequestBytes, maxTxnOps, requests.timeout()),
                reads,
                new Calls(maxCallsPerConnection, calls.maxOpen(), calls.maxAnswerBytes()),
                streams);
    }

    public RpcLimits with(Reads other) {
        return new RpcLimits(requests, other, calls, streams);
    }

    public RpcLimits with(Streams other) {
        return new RpcLimits(requests, reads, calls, other);
    }

    /** The same limits with etcd's patience: three election timeouts. */
    public RpcLimits withElectionTimeout(Duration electionTimeout) {
        return with(new Streams(streams.maxOpen(), electionTimeout.multipliedBy(3), streams.unreadPatience()));
    }

    /** The largest message that gRPC accepts; it answers a larger one with ResourceExhausted. */
    public int maxMessageBytes() {
        return requests.maxBytes() + MESSAGE_OVERHEAD_BYTES;
    }
}
