package io.lockstep.node.embedded;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Deals with the elections that no test has caused: a busy machine delays heartbeats. */
final class Elections {
    /** An election timeout for tests that need the leader to stay. The first election does not wait for it. */
    static final Duration LONG_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_ATTEMPTS = 5;

    private Elections() {}

    /** Makes an idempotent call, and repeats it if it failed during an election. Any other failure is thrown. */
    static <T> T repeatAfterOne(EmbeddedCluster cluster, Supplier<T> call) {
        for (int attempt = 1; ; attempt++) {
            long term = newestTerm(cluster);
            boolean hadLeader = cluster.leader().isPresent();
            try {
                return call.get();
            } catch (StatusRuntimeException e) {
                cluster.awaitReady(READY_TIMEOUT);
                if (attempt == MAX_ATTEMPTS || (hadLeader && newestTerm(cluster) == term)) {
                    throw e;
                }
            }
        }
    }

    private static long newestTerm(EmbeddedCluster cluster) {
        return IntStream.range(0, cluster.size())
                .mapToLong(node -> cluster.node(node).term())
                .max()
                .orElseThrow();
    }
}
