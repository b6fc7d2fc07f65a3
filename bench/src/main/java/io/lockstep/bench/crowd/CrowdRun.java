package io.lockstep.bench.crowd;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.harness.process.ProcessUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * One run of a load: its unmeasured preparation, and the measurement.
 *
 * @param prefix of keys that no other run uses
 */
record CrowdRun(CrowdCluster cluster, Crowd crowd, String prefix) {
    /** No lease ends during a later load. */
    private static final Duration LEASE_TTL = Duration.ofDays(1);

    private static final int LIST_KEYS = 2_000;
    private static final int LIST_VALUE_BYTES = 500;
    private static final int KEYS_PER_TXN = 100;
    /** So few calls at a time that no system refuses one. */
    private static final int PREPARED_AT_ONCE = 50;

    /** Connects a client. The clients are spread evenly over the members. */
    CompletableFuture<Connection> connect(int client) {
        List<String> endpoints = cluster.members().endpoints();
        return crowd.connect(endpoints.get(client % endpoints.size()));
    }

    /** Runs tasks that must all succeed, a few at a time, and returns their results. */
    <T> List<T> prepare(int count, IntFunction<CompletableFuture<T>> task) {
        List<T> results = new ArrayList<>();
        while (results.size() < count) {
            int first = results.size();
            results.addAll(crowd.await(
                    () -> Crowd.all(Math.min(PREPARED_AT_ONCE, count - first), i -> task.apply(first + i))));
        }
        return results;
    }

    CompletableFuture<Long> grantLease(Connection client) {
        return client.call(LeaseGrpc.getLeaseGrantMethod(), Requests.grant(0, LEASE_TTL))
                .thenApply(LeaseGrantResponse::getID);
    }

    /** Writes the keys that {@link #list} reads. */
    void writeList() {
        for (int first = 0; first < LIST_KEYS; first += KEYS_PER_TXN) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int key = first; key < first + KEYS_PER_TXN; key++) {
                txn.addSuccessBuilder().setRequestPut(Requests.put(prefix + "list/key-" + key, LIST_VALUE_BYTES));
            }
            cluster.call(KVGrpc.getTxnMethod(), txn.build());
        }
    }

    /** Lists a megabyte. All variants get the same keys, but their requests differ, so they can't share a response. */
    CompletableFuture<?> list(Connection client, int variant) {
        RangeRequest request = Requests.get(prefix + "list/" + variant).toBuilder()
                .setRangeEnd(Requests.endOf(prefix + "list/"))
                .build();
        return client.list(request).thenAccept(bytes -> {
            if (bytes < LIST_KEYS * LIST_VALUE_BYTES) {
                throw new LoadFailedException("the list is incomplete");
            }
        });
    }

    /** Measures work that starts on the loop, and counts its calls in the given tally. */
    CrowdResult measure(Function<CallTally, CompletableFuture<?>> work) throws IOException {
        CallTally tally = new CallTally();
        ProcessUsage before = cluster.members().usage();
        long beginNanos = System.nanoTime();
        CrowdResult.Calls calls = crowd.await(() -> work.apply(tally).thenApply(ended -> tally.calls()));
        double seconds = (System.nanoTime() - beginNanos) / 1e9;
        ProcessUsage after = cluster.members().usage();
        return new CrowdResult(calls, seconds, after.cpuSeconds() - before.cpuSeconds(), after.residentMiB(), null);
    }
}
