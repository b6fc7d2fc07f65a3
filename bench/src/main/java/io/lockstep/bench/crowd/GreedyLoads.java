package io.lockstep.bench.crowd;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.bench.http2.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A modest client next to a greedy one, both at the leader. The modest one is measured. The greedy one has its own
 * event loop, so that only the server can make the other wait.
 */
final class GreedyLoads {
    private static final int MODEST_CALLS_PER_SECOND = 100;
    private static final int MODEST_VALUE_BYTES = 256;
    private static final Duration MODEST_DEADLINE = Duration.ofSeconds(5);
    private static final int UNREAD_LISTS = 200;
    private static final int IN_FLIGHT = 32;
    private static final int LARGE_VALUE_BYTES = 1_000_000;

    private final CrowdRun run;
    private final Crowd crowd;
    private final Connection greedy;
    private final CallTally tally = new CallTally();

    private GreedyLoads(CrowdRun run, Crowd crowd, Connection greedy) {
        this.run = run;
        this.crowd = crowd;
        this.greedy = greedy;
    }

    /** @param greed starts the calls of the greedy client */
    static CrowdResult measure(CrowdRun run, int seconds, Consumer<GreedyLoads> greed) throws IOException {
        run.writeList();
        String leader = run.cluster().members().endpoints().get(run.cluster().leader());
        Connection modest = run.crowd().await(() -> run.crowd().connect(leader));
        long lease = run.crowd().await(() -> run.grantLease(modest));
        try (Crowd crowd = run.cluster().newCrowd()) {
            GreedyLoads load = new GreedyLoads(run, crowd, crowd.await(() -> crowd.connect(leader)));
            crowd.run(() -> greed.accept(load));
            return run.measure(
                            tally -> paced(run.crowd(), tally, seconds, turn -> modestCall(run, modest, lease, turn)))
                    .withGreedy(crowd.get(load.tally::calls));
        }
    }

    /** Starts calls at a fixed rate, whether or not the earlier ones have ended. */
    private static CompletableFuture<?> paced(
            Crowd crowd, CallTally tally, int seconds, IntFunction<CompletableFuture<?>> call) {
        return Crowd.all(seconds * MODEST_CALLS_PER_SECOND, turn -> {
            Duration delay = Duration.ofSeconds(turn + 1).dividedBy(MODEST_CALLS_PER_SECOND);
            CompletableFuture<Integer> due = new CompletableFuture<>();
            crowd.after(delay, () -> due.complete(turn));
            return tally.count(System.nanoTime() + delay.toNanos(), due.thenCompose(call::apply));
        });
    }

    private static CompletableFuture<?> modestCall(CrowdRun run, Connection modest, long lease, int turn) {
        String key = run.prefix() + "modest";
        return switch (turn % 3) {
            case 0 -> modest.call(KVGrpc.getPutMethod(), Requests.put(key, MODEST_VALUE_BYTES), MODEST_DEADLINE);
            case 1 -> modest.call(KVGrpc.getRangeMethod(), Requests.get(key), MODEST_DEADLINE);
            default -> Requests.renew(modest, lease, MODEST_DEADLINE);
        };
    }

    void stall() {
        greedy.stopReading();
        tally.countAll(UNREAD_LISTS, variant -> run.list(greedy, variant));
    }

    void list() {
        IntStream.range(0, IN_FLIGHT).forEach(variant -> repeat(() -> run.list(greedy, variant)));
    }

    void put() {
        PutRequest put = Requests.put(run.prefix() + "large", LARGE_VALUE_BYTES);
        IntStream.range(0, IN_FLIGHT).forEach(slot -> repeat(() -> greedy.call(KVGrpc.getPutMethod(), put)));
    }

    private void repeat(Supplier<CompletableFuture<?>> call) {
        if (greedy.isOpen()) {
            tally.count(System.nanoTime(), call.get()).thenRun(() -> crowd.after(Duration.ZERO, () -> repeat(call)));
        }
    }
}
