package io.lockstep.bench.kubernetes;

import io.lockstep.api.CompactionRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.load.LeanConnections;
import io.lockstep.bench.load.ValuePool;
import io.lockstep.harness.process.Wait;
import io.lockstep.proto.failure.ExceptionMessages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The calls of an API server to one cluster. The pacing thread calls this class, which does its work on the event loop. */
final class ApiServerLoad {
    /** The sum of the rates in the constructor. At this rate, three new clusters fit on two cores. */
    static final int CALLS_PER_SECOND = 100;

    private static final int CALLS_PER_MINUTE = 60 * CALLS_PER_SECOND;
    private static final int CALLS_BEFORE_COMPACTION = 2 * CALLS_PER_SECOND;
    /** An hour, and the minute for which the API server reuses the lease. */
    private static final int EVENT_LEASE_SECONDS = 3_660;

    private static final long POLL_MILLIS = 100;

    /** The latencies of one interval, in nanoseconds. The event loop writes them; read them after {@link #finish}. */
    record Latencies(Histogram writes, Histogram reads, Histogram lists) {
        Latencies() {
            this(new Histogram(3), new Histogram(3), new Histogram(3));
        }
    }

    private record Call(Function<Latencies, Histogram> kind, Supplier<CompletableFuture<?>> start) {}

    private final LeanConnections members;
    private final List<ResourceStore> stores;
    private final List<Call> callsOfASecond = new ArrayList<>();
    private final Random order = new Random(0);
    private CompletableFuture<Long> eventLease = new CompletableFuture<>();
    private long nextCompactRevision = 1;
    private int started;
    private int inFlight;

    /** The first failure. The event loop writes it, and the pacing thread reads it. */
    private volatile @Nullable String failure;

    ApiServerLoad(LeanConnections members) {
        this.members = members;
        ValuePool values = new ValuePool(new SplittableRandom(0), true);
        stores = onEventLoop(() -> Stream.of(Resource.values())
                .map(resource -> watched(new ResourceStore(resource, members, values)))
                .toList());
        add(20, Latencies::writes, () -> store(Resource.PODS).put(0));
        add(2, Latencies::writes, () -> store(Resource.PODS).delete());
        add(1, Latencies::writes, () -> store(Resource.PODS).conflict());
        add(2, Latencies::writes, () -> store(Resource.NODES).put(0));
        add(3, Latencies::writes, () -> store(Resource.DEPLOYMENTS).put(0));
        add(2, Latencies::writes, () -> store(Resource.CONFIGMAPS).put(0));
        add(20, Latencies::writes, () -> store(Resource.LEASES).put(0));
        add(6, Latencies::writes, () -> eventLease.thenCompose(store(Resource.EVENTS)::put));
        add(39, Latencies::reads, () -> storeInTurn(started).get());
        add(4, Latencies::reads, () -> storeInTurn(started).consistentRead());
        add(1, Latencies::lists, () -> storeInTurn(started / CALLS_PER_SECOND).list());
    }

    private ResourceStore watched(ResourceStore store) {
        store.watch.ended().whenComplete((status, cause) -> fail("a watch has ended", cause));
        return store;
    }

    private void add(int perSecond, Function<Latencies, Histogram> kind, Supplier<CompletableFuture<?>> start) {
        callsOfASecond.addAll(Collections.nCopies(perSecond, new Call(kind, start)));
    }

    private ResourceStore store(Resource resource) {
        return stores.get(resource.ordinal());
    }

    /** Leaves out the events, which come last: their number grows, and so would the cost of a list. */
    private ResourceStore storeInTurn(int turn) {
        return stores.get(turn % (stores.size() - 1));
    }

    /** Starts the next call. Its deadline bounds the number of calls in flight. */
    void startNext(long dueNanos, Latencies latencies) {
        members.executor().execute(() -> {
            doPeriodicWork();
            Call call = callsOfASecond.get(started % CALLS_PER_SECOND);
            Histogram histogram = call.kind().apply(latencies);
            track(call.start().get().thenRun(() -> histogram.recordValue(System.nanoTime() - dueNanos)));
            started++;
        });
    }

    private void doPeriodicWork() {
        if (started % CALLS_PER_MINUTE == 0) {
            grantEventLease();
        }
        if (started % CALLS_PER_MINUTE == CALLS_BEFORE_COMPACTION) {
            compact();
        }
        if (started % CALLS_PER_SECOND == 0) {
            Collections.shuffle(callsOfASecond, order);
        }
        stores.forEach(ResourceStore::requestProgressIfAwaited);
    }

    private void grantEventLease() {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(EVENT_LEASE_SECONDS).build();
        eventLease =
                members.next().call(LeaseGrpc.getLeaseGrantMethod(), request).thenApply(LeaseGrantResponse::getID);
    }

    /** Like the API server, this keeps the history of one period. */
    private void compact() {
        long revision = store(Resource.LEASES).watchCheck.revision();
        if (revision > nextCompactRevision) {
            CompactionRequest request = CompactionRequest.newBuilder()
                    .setRevision(nextCompactRevision)
                    .build();
            track(members.next().call(KVGrpc.getCompactMethod(), request));
            nextCompactRevision = revision;
        }
    }

    private void track(CompletableFuture<?> call) {
        inFlight++;
        call.whenComplete((result, cause) -> {
            inFlight--;
            if (cause != null) {
                fail("a call has failed", cause);
            }
        });
    }

    private void fail(String what, @Nullable Throwable cause) {
        if (failure == null) {
            failure = cause == null ? what : what + ": " + ExceptionMessages.of(cause);
        }
    }

    /** Waits for the calls in flight and for their events, and returns the number of events. */
    long finish() {
        Wait.poll(Connection.DEADLINE, POLL_MILLIS, () -> onEventLoop(this::isDone), done -> done || failure != null);
        return onEventLoop(() -> {
            if (failure == null && !isDone()) {
                failure = "calls or watchers still wait " + Connection.DEADLINE.toSeconds() + " s after the load";
            }
            return stores.stream()
                    .mapToLong(store -> store.watchCheck.matched())
                    .sum();
        });
    }

    private boolean isDone() {
        stores.forEach(ResourceStore::requestProgressIfAwaited);
        return inFlight == 0 && stores.stream().allMatch(ResourceStore::isCaughtUp);
    }

    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    private <T> T onEventLoop(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, members.executor()).join();
    }
}
