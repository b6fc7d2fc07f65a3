package io.lockstep.bench.failover;

import io.lockstep.client.AsyncKeyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.UnknownOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Increments a key repeatedly, from one thread and with many additions in flight. The n-th addition returns n if and
 * only if each addition is applied once and in order. The client has its default settings.
 */
public final class OrderedAdder implements AutoCloseable {
    private static final String KEY = "sum";
    private static final int IN_FLIGHT = 100;

    private final KvClient client;
    private final Semaphore free = new Semaphore(IN_FLIGHT);
    private final Thread thread = new Thread(this::add, "bench-adder");

    /** The client's threads write this field and the counters, and the owner reads them. */
    private volatile String endpoint = "";

    private final LongAdder right = new LongAdder();
    private final LongAdder wrong = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final LongAdder retried = new LongAdder();

    /** @param stored the key's final value */
    public record Counts(long right, long retried, long wrong, long failed, long unknown, long stored) {
        public boolean areExact() {
            return wrong + failed + unknown == 0 && stored == right;
        }
    }

    public OrderedAdder(List<String> endpoints) {
        client = KvClient.builder()
                .endpoints(endpoints)
                .listener(report -> {
                    endpoint = report.endpoint();
                    retried.add(report.attempts() > 1 ? 1 : 0);
                })
                .build();
        thread.start();
    }

    private void add() {
        AsyncKeyspace keys = client.keys().async();
        try {
            for (long next = 1; ; next++) {
                long expected = next;
                free.acquire();
                keys.add(KEY, 1).whenComplete((sum, failure) -> {
                    if (failure == null) {
                        (sum == expected ? right : wrong).increment();
                    } else {
                        (failure instanceof UnknownOutcome ? unknown : failed).increment();
                    }
                    free.release();
                });
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until additions that start from now on have ended, and returns the endpoint of the last one. */
    public String awaitProgress() throws InterruptedException {
        for (long before = ended(); ended() <= before + 2 * IN_FLIGHT; ) {
            TimeUnit.MILLISECONDS.sleep(5);
        }
        return endpoint;
    }

    /** Starts a linearizable read with the same client. The future has the {@link System#nanoTime} of its answer. */
    public CompletableFuture<Long> read() {
        return client.keys().async().get(KEY).thenApply(value -> System.nanoTime());
    }

    private long ended() {
        return right.sum() + wrong.sum() + failed.sum() + unknown.sum();
    }

    public Counts stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
        free.acquire(IN_FLIGHT);
        return new Counts(
                right.sum(),
                retried.sum(),
                wrong.sum(),
                failed.sum(),
                unknown.sum(),
                client.keys().counter(KEY).get());
    }

    @Override
    public void close() {
        thread.interrupt();
        client.close();
    }
}
