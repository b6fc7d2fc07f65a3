package io.lockstep.node.serve.propose;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Clients that each make one put after the other, through a {@link SendQueue}, a link and a disk, on simulated time. */
final class SimulatedLog {
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    final QueueDriver driver =
            new QueueDriver(ProposerLimits.defaults(Duration.ofSeconds(1)).sending());
    long roundTripMillis = 1;
    long bytesPerSecond = 100 << 20;
    long syncMillis;

    private record Sent(ProposalBatch batch, long commitNanos) {}

    /** @param longestRoundMillis the longest time that an entry was in flight */
    record Outcome(long puts, long refused, long longestRoundMillis, int mostEntries) {}

    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private final List<PendingCall> open = new ArrayList<>();
    private long linkFreeNanos;
    private long syncEndNanos;

    Outcome run(int clients, int valueBytes, long millis) {
        byte[] command = new byte[valueBytes];
        long puts = 0;
        long refused = 0;
        long longestNanos = 0;
        int mostEntries = 0;
        for (long i = 0; i < millis; i++) {
            driver.pass(1);
            while (!inFlight.isEmpty() && inFlight.element().commitNanos <= driver.nowNanos) {
                ProposalBatch batch = inFlight.remove().batch;
                driver.queue.committed(batch.inFlight(), driver.nowNanos);
                longestNanos = Math.max(
                        longestNanos, driver.nowNanos - batch.inFlight().sentNanos());
                puts += batch.proposals().size();
                open.removeAll(batch.proposals());
            }
            int before = open.size();
            open.removeIf(call -> call.result.isDone());
            refused += before - open.size();
            while (open.size() < clients) {
                put(command);
            }
            send();
            mostEntries = Math.max(mostEntries, inFlight.size());
        }
        return new Outcome(puts, refused, longestNanos / MILLI, mostEntries);
    }

    private void put(byte[] command) {
        var caller = new PendingCall.Caller(Runnable::run, driver.nowNanos, driver.nowNanos + 7_000 * MILLI, null);
        PendingCall call = new PendingCall(0, command, 1, caller);
        open.add(call);
        driver.queue.add(call);
        send();
    }

    private void send() {
        for (List<ProposalBatch> next = driver.next(); !next.isEmpty(); next = driver.next()) {
            next.forEach(batch ->
                    inFlight.add(new Sent(batch, commitNanos(batch.inFlight().bytes()))));
        }
    }

    /** An entry shares the next fsync that starts after it has arrived. */
    private long commitNanos(int bytes) {
        linkFreeNanos = Math.max(linkFreeNanos, driver.nowNanos) + bytes * 1_000L * MILLI / bytesPerSecond;
        if (linkFreeNanos > syncEndNanos - syncMillis * MILLI) {
            syncEndNanos = Math.max(syncEndNanos, linkFreeNanos) + syncMillis * MILLI;
        }
        return syncEndNanos + roundTripMillis * MILLI;
    }
}
