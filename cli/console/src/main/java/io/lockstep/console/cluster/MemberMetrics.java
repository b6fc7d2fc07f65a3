package io.lockstep.console.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The few metrics of a member that the console shows.
 *
 * @param calls the finished calls of the KV service, and batches of numbered writes
 * @param seconds the time that those calls took; 0 at an etcd that does not measure it
 */
record MemberMetrics(long atNanos, double calls, double seconds, boolean stalled) {
    private static final String KV = "grpc_service=\"etcdserverpb.KV\"";
    private static final String WRITES = "grpc_service=\"lockstep.write.v1.Writes\"";

    /** A member's work between two readings. A figure is null if it is unknown. */
    record Load(@Nullable Double callsPerSecond, @Nullable Double latencyMillis, boolean stalled) {
        static final Load UNKNOWN = new Load(null, null, false);
    }

    /** Parses Prometheus' text format. */
    static MemberMetrics of(String page, long atNanos) {
        return new MemberMetrics(
                atNanos,
                sumOfKeys(page, "grpc_server_handled_total{"),
                sumOfKeys(page, "grpc_server_handling_seconds_sum{"),
                sum(page, "lockstep_member_stalled ", "") > 0);
    }

    private static double sumOfKeys(String page, String start) {
        return sum(page, start, KV) + sum(page, start, WRITES);
    }

    private static double sum(String page, String start, String label) {
        return page.lines()
                .filter(line -> line.startsWith(start) && line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .filter(Double::isFinite)
                .sum();
    }

    Load since(@Nullable MemberMetrics earlier) {
        if (earlier == null || calls < earlier.calls) { // a restart resets the counters
            return new Load(null, null, stalled);
        }
        double count = calls - earlier.calls;
        double millis = 1e3 * (seconds - earlier.seconds);
        return new Load(
                1e9 * count / (atNanos - earlier.atNanos), count > 0 && millis > 0 ? millis / count : null, stalled);
    }
}
