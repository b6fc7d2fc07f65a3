package io.lockstep.node.config;

import java.time.Duration;

/**
 * The configurable limits of a node. Start from {@link #DEFAULT}.
 *
 * @param maxRequestBytes the maximum serialised size of a write request
 * @param maxTxnOps the maximum number of comparisons in a transaction, and of operations in each of its branches
 * @param maxConcurrentStreams the maximum number of open calls on one connection
 * @param snapshotEntries the number of log entries after which a snapshot is taken
 * @param snapshotBytes the size of the log at which a snapshot is taken
 * @param logMarginEntries the number of log entries kept from before a snapshot, for slightly lagging members
 * @param watchProgressInterval how often an idle watch gets a progress notification, if it asked for them
 * @param maxLearners the maximum number of learners in the cluster, checked when a member is added through this node
 * @param slowWork a call is logged if reading or applying it takes this long
 * @param slowCall a call is logged if it takes this long in all. Zero, which {@link #DEFAULT} has, logs no call
 */
public record NodeLimits(
        int maxRequestBytes,
        int maxTxnOps,
        int maxConcurrentStreams,
        int snapshotEntries,
        long snapshotBytes,
        int logMarginEntries,
        Duration watchProgressInterval,
        int maxLearners,
        Duration slowWork,
        Duration slowCall) {
    public static final NodeLimits DEFAULT = new NodeLimits(
            Settings.MAX_REQUEST_BYTES.standard().intValue(),
            Settings.MAX_TXN_OPS.standard().intValue(),
            Settings.MAX_CONCURRENT_STREAMS.standard().intValue(),
            Settings.SNAPSHOT_COUNT.standard().intValue(),
            Settings.SNAPSHOT_LOG_BYTES.standard(),
            Settings.LOG_MARGIN.standard().intValue(),
            Settings.WATCH_PROGRESS_INTERVAL.standard(),
            Settings.MAX_LEARNERS.standard().intValue(),
            Duration.ZERO,
            Duration.ZERO);

    public NodeLimits {
        Settings.MAX_REQUEST_BYTES.check((long) maxRequestBytes);
        Settings.MAX_TXN_OPS.check((long) maxTxnOps);
        Settings.MAX_CONCURRENT_STREAMS.check((long) maxConcurrentStreams);
        Settings.SNAPSHOT_COUNT.check((long) snapshotEntries);
        Settings.SNAPSHOT_LOG_BYTES.check(snapshotBytes);
        Settings.LOG_MARGIN.check((long) logMarginEntries);
        Settings.WATCH_PROGRESS_INTERVAL.check(watchProgressInterval);
        Settings.MAX_LEARNERS.check((long) maxLearners);
    }

    /**
     * Returns a copy with another maximum size of a write request, like {@code --max-request-bytes}.
     *
     * @throws ConfigException if the value is out of that setting's range
     */
    public NodeLimits withMaxRequestBytes(int bytes) {
        return new NodeLimits(
                bytes,
                maxTxnOps,
                maxConcurrentStreams,
                snapshotEntries,
                snapshotBytes,
                logMarginEntries,
                watchProgressInterval,
                maxLearners,
                slowWork,
                slowCall);
    }

    /**
     * Returns a copy with another maximum number of operations in a transaction, like {@code --max-txn-ops}.
     *
     * @throws ConfigException if the value is out of that setting's range
     */
    public NodeLimits withMaxTxnOps(int operations) {
        return new NodeLimits(
                maxRequestBytes,
                operations,
                maxConcurrentStreams,
                snapshotEntries,
                snapshotBytes,
                logMarginEntries,
                watchProgressInterval,
                maxLearners,
                slowWork,
                slowCall);
    }

    public NodeLimits withSlowCallLog(Duration work, Duration call) {
        return new NodeLimits(
                maxRequestBytes,
                maxTxnOps,
                maxConcurrentStreams,
                snapshotEntries,
                snapshotBytes,
                logMarginEntries,
                watchProgressInterval,
                maxLearners,
                work,
                call);
    }

    public NodeLimits withWatchProgressInterval(Duration interval) {
        return new NodeLimits(
                maxRequestBytes,
                maxTxnOps,
                maxConcurrentStreams,
                snapshotEntries,
                snapshotBytes,
                logMarginEntries,
                interval,
                maxLearners,
                slowWork,
                slowCall);
    }

    public NodeLimits withMaxLearners(int learners) {
        return new NodeLimits(
                maxRequestBytes,
                maxTxnOps,
                maxConcurrentStreams,
                snapshotEntries,
                snapshotBytes,
                logMarginEntries,
                watchProgressInterval,
                learners,
                slowWork,
                slowCall);
    }
}
