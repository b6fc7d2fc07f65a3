package io.lockstep.harness.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.harness.process.Pacer;
import io.lockstep.harness.process.Wait;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A light load that shows what a fault does to clients. It calls each member at a fixed rate, whether or not earlier
 * calls have ended, and never retries. The timeout of a call bounds the number in flight.
 *
 * <p>The pacer's thread, the threads of gRPC and the caller's thread share the lock.
 */
public final class ProbeLoad implements AutoCloseable {
    private static final long POLL_MILLIS = 20;
    private static final Duration VERIFY_TIMEOUT = Duration.ofMinutes(1);
    /** A longer pause between acknowledgements is an outage. This is half of the default election timeout. */
    private static final long OUTAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** What a member gets each time. All reads are linearizable. */
    public enum Calls {
        /** A write that goes through the log but changes no revision, and a read. */
        WITHOUT_EFFECT,
        /**
         * A put and a read of one key. The key's version counts the executed puts, so a read shows a put that is lost
         * or was executed twice.
         */
        ONE_KEY,
        /** A put of a new key. */
        NEW_KEYS
    }

    /** @param perSecond how often each member gets the calls */
    public record Spec(Calls calls, int perSecond, Duration timeout) {
        /** Finds the beginning and the end of an outage to within 20 ms. */
        public static final Spec STEADY_PUTS = new Spec(Calls.NEW_KEYS, 50, Duration.ofSeconds(1));
    }

    /**
     * The calls that have ended so far.
     *
     * @param firstError the message of the first failed call, or empty
     * @param wrong the reads that contradict the puts, and the acknowledged new keys that are missing
     * @param longest the duration of the slowest call
     * @param longestPause the longest time in which no write was acknowledged
     * @param lastFailure the time from the load's start until the latest failed call was sent, or zero
     */
    public record Result(
            long calls,
            long failed,
            String firstError,
            long wrong,
            Duration longest,
            Duration longestPause,
            Duration lastFailure,
            Duration elapsed) {
        public static final Result NONE =
                new Result(0, 0, "", 0, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO);
    }

    private final List<Channel> members;
    private final Spec spec;
    private final Pacer pacer;
    private final long beginNanos = System.nanoTime();
    /** The one key, and the prefix of the new keys. No earlier load has used it. */
    private final String key = "probe/" + beginNanos + "/";

    private final Set<ByteString> acknowledgedKeys = new HashSet<>();
    private long sentWrites;
    private long acknowledgedWrites;
    private long ended;
    private long failed;
    private String firstError = "";
    private long wrong;
    private long longestNanos;
    private long longestPauseNanos;
    private long pastOutagesNanos;
    private long lastFailureSentNanos = beginNanos;
    private long lastAcknowledgementNanos = beginNanos;
    /** When the newest of the acknowledged writes was sent. */
    private long newestAcknowledgedSentNanos = beginNanos;

    private ProbeLoad(List<? extends Channel> members, Spec spec) {
        this.members = List.copyOf(members);
        this.spec = spec;
        this.pacer = new Pacer("probe-load", spec.perSecond(), (number, dueNanos) -> members.forEach(this::send));
    }

    /** Starts a load, which runs until it is stopped or closed. */
    public static ProbeLoad start(List<? extends Channel> members, Spec spec) {
        ProbeLoad load = new ProbeLoad(members, spec);
        load.pacer.start();
        return load;
    }

    public static Result run(List<? extends Channel> members, Spec spec, Duration time) {
        return runUntil(members, spec, time, soFar -> false);
    }

    /** Sends calls until the condition holds or the time is up, and then waits for those in flight. */
    public static Result runUntil(List<? extends Channel> members, Spec spec, Duration time, Predicate<Result> done) {
        try (ProbeLoad load = start(members, spec)) {
            Wait.poll(time, POLL_MILLIS, load::result, done);
            load.stop();
            return load.result();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void send(Channel member) {
        KVGrpc.KVStub kv = KVGrpc.newStub(member).withDeadlineAfter(spec.timeout());
        long number = countWrite();
        long leastVersion = acknowledgedWrites();
        ByteString written = ByteString.copyFromUtf8(spec.calls() == Calls.NEW_KEYS ? key + number : key);
        long sentNanos = System.nanoTime();
        if (spec.calls() == Calls.WITHOUT_EFFECT) {
            kv.txn(NodeProbe.writeWithoutEffect(0), new Call<>(response -> acknowledge(written, sentNanos)));
        } else {
            PutRequest put = PutRequest.newBuilder().setKey(written).build();
            kv.put(put, new Call<>(response -> acknowledge(written, sentNanos)));
        }
        if (spec.calls() != Calls.NEW_KEYS) {
            RangeRequest read = RangeRequest.newBuilder().setKey(written).build();
            kv.range(read, new Call<>(response -> checkVersion(response, leastVersion)));
        }
    }

    private synchronized long countWrite() {
        longestPauseNanos = Math.max(longestPauseNanos, System.nanoTime() - lastAcknowledgementNanos);
        return sentWrites++;
    }

    private synchronized long acknowledgedWrites() {
        return acknowledgedWrites;
    }

    private synchronized void acknowledge(ByteString written, long sentNanos) {
        long nowNanos = System.nanoTime();
        acknowledgedWrites++;
        acknowledgedKeys.add(written);
        longestPauseNanos = Math.max(longestPauseNanos, nowNanos - lastAcknowledgementNanos);
        pastOutagesNanos = outageNanos(nowNanos);
        lastAcknowledgementNanos = nowNanos;
        newestAcknowledgedSentNanos = Math.max(newestAcknowledgedSentNanos, sentNanos);
        notifyAll();
    }

    private synchronized void checkVersion(RangeResponse read, long leastVersion) {
        long version = read.getKvsCount() == 0 ? 0 : read.getKvs(0).getVersion();
        if (spec.calls() == Calls.ONE_KEY && (version < leastVersion || version > sentWrites)) {
            wrong++;
        }
    }

    private synchronized void countEnd(long sentNanos, Status status) {
        ended++;
        longestNanos = Math.max(longestNanos, System.nanoTime() - sentNanos);
        if (!status.isOk()) {
            if (failed++ == 0) {
                firstError = String.valueOf(status.getDescription());
            }
            lastFailureSentNanos = Math.max(lastFailureSentNanos, sentNanos);
        }
    }

    /** Returns the total time so far in which no member acknowledged writes, including an outage that still lasts. */
    public synchronized long outageNanos(long nowNanos) {
        long pauseNanos = nowNanos - lastAcknowledgementNanos;
        return pastOutagesNanos + (pauseNanos > OUTAGE_NANOS ? pauseNanos : 0);
    }

    /**
     * Waits until a write that was sent after {@code nanos} is acknowledged. Returns the time from {@code nanos} to that
     * acknowledgement, or empty on timeout.
     */
    public synchronized Optional<Duration> awaitWriteSince(long nanos, Duration timeout) throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (newestAcknowledgedSentNanos - nanos < 0) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return Optional.empty();
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        return Optional.of(Duration.ofNanos(lastAcknowledgementNanos - nanos));
    }

    /** Stops sending, waits for the calls in flight, and checks at the first member that no acknowledged put is lost. */
    public Result stopAndVerify() throws InterruptedException {
        stop();
        verify(KVGrpc.newBlockingStub(members.get(0))
                .withDeadlineAfter(VERIFY_TIMEOUT)
                .withWaitForReady() // this member may have just been restarted
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setRangeEnd(ByteString.copyFromUtf8(key + ":")) // the character after the digits
                        .build()));
        return result();
    }

    private synchronized void verify(RangeResponse stored) {
        checkVersion(stored, acknowledgedWrites);
        if (spec.calls() == Calls.NEW_KEYS) {
            stored.getKvsList().forEach(pair -> acknowledgedKeys.remove(pair.getKey()));
            wrong += acknowledgedKeys.size();
        }
    }

    private void stop() throws InterruptedException {
        pacer.stop();
        Wait.until(spec.timeout().multipliedBy(2), POLL_MILLIS, this::haveAllEnded);
    }

    private synchronized boolean haveAllEnded() {
        return ended == (spec.calls() == Calls.NEW_KEYS ? sentWrites : 2 * sentWrites);
    }

    private synchronized Result result() {
        return new Result(
                ended,
                failed,
                firstError,
                wrong,
                Duration.ofNanos(longestNanos),
                Duration.ofNanos(longestPauseNanos),
                Duration.ofNanos(lastFailureSentNanos - beginNanos),
                Duration.ofNanos(System.nanoTime() - beginNanos));
    }

    /** Stops sending, without waiting for the calls in flight. */
    @Override
    public void close() {
        pacer.close();
    }

    private final class Call<T> implements StreamObserver<T> {
        private final long sentNanos = System.nanoTime();
        private final Consumer<T> onResponse;

        Call(Consumer<T> onResponse) {
            this.onResponse = onResponse;
        }

        @Override
        public void onNext(T response) {
            onResponse.accept(response);
        }

        @Override
        public void onError(Throwable error) {
            countEnd(sentNanos, Status.fromThrowable(error));
        }

        @Override
        public void onCompleted() {
            countEnd(sentNanos, Status.OK);
        }
    }
}
