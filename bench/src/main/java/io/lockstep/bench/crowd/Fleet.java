package io.lockstep.bench.crowd;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.api.KVGrpc;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.harness.process.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Many {@link FleetClient}s, and a writer that changes the key that they watch. The command's thread calls it; its
 * state belongs to the crowd's loop. Each wait fails with a {@link LoadFailedException} after the timeout.
 */
final class Fleet {
    private static final int JOINING_AT_ONCE = 200;
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);
    private static final int VALUE_BYTES = 256;
    private static final long POLL_MILLIS = 50;

    private final Crowd crowd;
    private final List<String> endpoints;
    private final Duration timeout;
    private final FailureCounts failures = new FailureCounts();
    private final List<FleetClient> clients = new ArrayList<>();
    private final Random random = new Random(1);
    private final Session writer;
    /** Gets the revision of the first acknowledged put that was sent after this future was created. */
    private CompletableFuture<Long> nextWrite = new CompletableFuture<>();

    /** @param errors each text of an error that a client has seen, with its count */
    record Losses(long leases, long missedEvents, long repeatedEvents, List<String> errors) {}

    Fleet(Crowd crowd, List<String> endpoints, Duration timeout) {
        this.crowd = crowd;
        this.endpoints = endpoints;
        this.timeout = timeout;
        this.writer = new Session(crowd, endpoints, failures);
    }

    /** Starts the clients, a few at a time, and then the writer. */
    void join(int count) {
        awaitAll(count, timeout.multipliedBy(2), () -> {
            long served = count(client -> client.isServed(0));
            while (clients.size() < Math.min(count, served + JOINING_AT_ONCE)) {
                addClient();
            }
            return served;
        });
        crowd.run(this::keepWriting);
    }

    private void addClient() {
        // With the same order, all clients of a lost member would move to the same survivor.
        List<String> order = new ArrayList<>(endpoints);
        Collections.shuffle(order, random);
        FleetClient client = new FleetClient(crowd, new Session(crowd, order, failures));
        clients.add(client);
        client.start();
    }

    private void keepWriting() {
        write();
        crowd.after(WRITE_INTERVAL, this::keepWriting);
    }

    private void write() {
        CompletableFuture<Long> written = nextWrite;
        writer.attempt(connection -> connection
                .call(KVGrpc.getPutMethod(), Requests.put(Requests.HOME + "config", VALUE_BYTES))
                .thenAccept(put -> written.complete(put.getHeader().getRevision())));
    }

    /** Waits until each client renews its lease, and has the event of a put that is sent from now on. */
    void awaitServed() {
        crowd.run(() -> {
            nextWrite = new CompletableFuture<>();
            write();
        });
        awaitAll(client -> client.isServed(nextWrite.getNow(Long.MAX_VALUE)));
    }

    /** Waits for the next renewal of each client, since only that shows whether its lease still exists. */
    void awaitRenewals() {
        long nowNanos = System.nanoTime();
        awaitAll(client -> client.hasRenewedSince(nowNanos));
    }

    private void awaitAll(Predicate<FleetClient> condition) {
        awaitAll(crowd.get(clients::size), timeout, () -> count(condition));
    }

    private void awaitAll(int all, Duration limit, Supplier<Long> served) {
        long reached = Wait.poll(limit, POLL_MILLIS, () -> crowd.get(served), count -> count == all);
        if (reached < all) {
            throw new LoadFailedException(
                    figure("only %,d of %,d clients were served after %d s", reached, all, limit.toSeconds()));
        }
    }

    private long count(Predicate<FleetClient> condition) {
        return clients.stream().filter(condition).count();
    }

    Losses losses() {
        return crowd.get(() -> new Losses(
                sum(FleetClient::lostLeases),
                sum(client -> client.events().missed()),
                sum(client -> client.events().repeated()),
                failures.lines()));
    }

    private long sum(ToLongFunction<FleetClient> figure) {
        return clients.stream().mapToLong(figure).sum();
    }
}
