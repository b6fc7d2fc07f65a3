package io.lockstep.bench.failover;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.Pacer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Puts new keys to every member at a fixed rate, without waiting for responses, and records which puts were
 * acknowledged. The deadline of each put bounds the number in flight.
 */
public final class SteadyWriter implements AutoCloseable {
    private static final int PUTS_PER_SECOND = 50;
    private static final Duration DEADLINE = Duration.ofSeconds(1);
    private static final long READ_SECONDS = 60;
    /** A longer pause between acknowledgements is an outage. This is half of the default election timeout. */
    private static final long OUTAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final ByteString PREFIX = ByteString.copyFromUtf8("failover/");
    private static final ByteString PREFIX_END = ByteString.copyFromUtf8("failover0");

    private final GrpcConnections connections;
    private final int members;
    private final Pacer pacer = new Pacer("bench-writer", PUTS_PER_SECOND, (number, dueNanos) -> putToEach());
    private final AtomicLong begun = new AtomicLong();
    private final Set<ByteString> acknowledged = ConcurrentHashMap.newKeySet();

    /** Guarded by this: when the newest acknowledged put was sent, and when its response arrived. */
    private long newestBegunNanos = System.nanoTime();

    private long newestAnswerNanos = newestBegunNanos;

    /** Guarded by this: the total length of the outages that have ended. */
    private long pastOutagesNanos;

    /**
     * The outcomes of all puts.
     *
     * @param unknown puts that were not acknowledged, and may or may not have happened
     * @param lost puts that were acknowledged but whose key is missing
     */
    public record Outcome(long acknowledged, long unknown, long lost) {}

    /** @param connections one connection for each member, in the members' order */
    public SteadyWriter(GrpcConnections connections, int members) {
        this.connections = connections;
        this.members = members;
        pacer.start();
    }

    private void putToEach() {
        for (int member = 0; member < members; member++) {
            ByteString key = PREFIX.concat(ByteString.copyFromUtf8(Long.toString(begun.getAndIncrement())));
            long beginNanos = System.nanoTime();
            PutRequest put = PutRequest.newBuilder().setKey(key).build();
            GrpcConnections.put(connections.channel(member), put, DEADLINE, (response, status) -> {
                if (response != null) {
                    acknowledged.add(key);
                    noteAnswer(beginNanos);
                }
            });
        }
    }

    private synchronized void noteAnswer(long beginNanos) {
        if (beginNanos - newestBegunNanos > 0) {
            newestBegunNanos = beginNanos;
            long nowNanos = System.nanoTime();
            pastOutagesNanos = outageNanos(nowNanos);
            newestAnswerNanos = nowNanos;
            notifyAll();
        }
    }

    /** Returns the total time so far in which no member acknowledged puts, including an outage that still lasts. */
    public synchronized long outageNanos(long nowNanos) {
        long pauseNanos = nowNanos - newestAnswerNanos;
        return pastOutagesNanos + (pauseNanos > OUTAGE_NANOS ? pauseNanos : 0);
    }

    /**
     * Waits until a put that was sent after {@code nanos} is acknowledged. Returns the nanoseconds from {@code nanos}
     * to that acknowledgement.
     *
     * @throws LoadFailedException if no such put is acknowledged within the timeout
     */
    public synchronized long awaitWriteSince(long nanos, long timeoutSeconds) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        while (newestBegunNanos - nanos < 0) {
            long left = endNanos - System.nanoTime();
            if (left <= 0) {
                throw new LoadFailedException("no write has succeeded for " + timeoutSeconds + " s");
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return newestAnswerNanos - nanos;
    }

    /** Stops sending, waits for the puts in flight, and checks that every acknowledged key exists. */
    public Outcome stop() throws InterruptedException {
        pacer.stop();
        TimeUnit.MILLISECONDS.sleep(DEADLINE.toMillis());
        Set<ByteString> lost = ConcurrentHashMap.newKeySet();
        lost.addAll(acknowledged);
        KVGrpc.newBlockingStub(connections.channel(0))
                .withDeadlineAfter(READ_SECONDS, TimeUnit.SECONDS)
                .withWaitForReady() // this member may have just been restarted
                .range(RangeRequest.newBuilder()
                        .setKey(PREFIX)
                        .setRangeEnd(PREFIX_END)
                        .setKeysOnly(true)
                        .build())
                .getKvsList()
                .stream()
                .map(KeyValue::getKey)
                .forEach(lost::remove);
        return new Outcome(acknowledged.size(), begun.get() - acknowledged.size(), lost.size());
    }

    @Override
    public void close() {
        pacer.close();
    }
}
