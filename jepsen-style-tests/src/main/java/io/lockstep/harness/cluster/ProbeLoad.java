package io.lockstep.harness.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.harness.process.Wait;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Sends a write and a linearizable read to each member at a fixed rate, whether or not earlier calls have ended. An
 * instance runs once. Its lock orders the caller's thread and those of gRPC.
 */
public final class ProbeLoad {
    private static final ByteString KEY = ByteString.copyFromUtf8("probe");
    private static final long POLL_MILLIS = 20;

    /** @param changesKey whether the writes are puts; otherwise they go through the log, but change no revision */
    public record Spec(int periodMillis, Duration timeout, boolean changesKey) {}

    /**
     * The calls so far.
     *
     * @param longest the duration of the slowest call
     * @param lastFailure the time from the load's start until the latest failed call was sent, or zero
     */
    public record Result(long calls, long failed, Duration longest, Duration lastFailure, Duration elapsed) {
        public static final Result NONE = new Result(0, 0, Duration.ZERO, Duration.ZERO, Duration.ZERO);
    }

    private final Spec spec;
    private final long beginNanos = System.nanoTime();
    private long ended;
    private long failed;
    private long longestNanos;
    private long lastFailureNanos;

    private ProbeLoad(Spec spec) {
        this.spec = spec;
    }

    public static Result run(List<? extends Channel> members, Spec spec, Duration time) {
        return runUntil(members, spec, soFar -> soFar.elapsed().compareTo(time) >= 0);
    }

    /** Sends calls until the condition holds, and then waits for those in flight. */
    public static Result runUntil(List<? extends Channel> members, Spec spec, Predicate<Result> done) {
        ProbeLoad load = new ProbeLoad(spec);
        long periods = 0;
        while (!done.test(load.result())) {
            members.forEach(load::send);
            periods++;
            Wait.millis(periods * spec.periodMillis() - load.elapsedNanos() / 1_000_000);
        }
        long sent = 2 * periods * members.size();
        return Wait.poll(spec.timeout().multipliedBy(2), POLL_MILLIS, load::result, soFar -> soFar.calls() == sent);
    }

    private void send(Channel member) {
        KVGrpc.KVStub kv = KVGrpc.newStub(member).withDeadlineAfter(spec.timeout());
        if (spec.changesKey()) {
            kv.put(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build(), new Call<>());
        } else {
            kv.txn(NodeProbe.writeWithoutEffect(0), new Call<>());
        }
        kv.range(RangeRequest.newBuilder().setKey(KEY).build(), new Call<>());
    }

    private long elapsedNanos() {
        return System.nanoTime() - beginNanos;
    }

    private synchronized void count(long sentNanos, boolean succeeded) {
        ended++;
        longestNanos = Math.max(longestNanos, elapsedNanos() - sentNanos);
        if (!succeeded) {
            failed++;
            lastFailureNanos = Math.max(lastFailureNanos, sentNanos);
        }
    }

    private synchronized Result result() {
        return new Result(
                ended,
                failed,
                Duration.ofNanos(longestNanos),
                Duration.ofNanos(lastFailureNanos),
                Duration.ofNanos(elapsedNanos()));
    }

    private final class Call<T> implements StreamObserver<T> {
        private final long sentNanos = elapsedNanos();

        @Override
        public void onNext(T response) {}

        @Override
        public void onError(Throwable error) {
            count(sentNanos, false);
        }

        @Override
        public void onCompleted() {
            count(sentNanos, true);
        }
    }
}
