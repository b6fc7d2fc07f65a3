package io.lockstep.bench.slow;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.harness.cluster.ProbeLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * What a fault or an operation has cost a client that puts and reads one key every 5 ms.
 *
 * @param terms how many terms began meanwhile
 */
record ClientImpact(ProbeLoad.Result calls, long terms) {
    private static final ProbeLoad.Spec LOAD = new ProbeLoad.Spec(ProbeLoad.Calls.ONE_KEY, 200, Duration.ofSeconds(5));

    /** Runs the client from half a second before the work until two seconds after it. */
    static ClientImpact of(Channel members, LoadGenerator.Work work) throws IOException, InterruptedException {
        long firstTerm = term(members);
        try (ProbeLoad load = ProbeLoad.start(List.of(members), LOAD)) {
            TimeUnit.MILLISECONDS.sleep(500);
            work.run();
            TimeUnit.SECONDS.sleep(2);
            ProbeLoad.Result calls = load.stopAndVerify();
            return new ClientImpact(calls, term(members) - firstTerm);
        }
    }

    private static long term(Channel members) {
        ByteString anyKey = ByteString.copyFromUtf8("term");
        return KVGrpc.newBlockingStub(members)
                .withWaitForReady()
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .range(RangeRequest.newBuilder().setKey(anyKey).build())
                .getHeader()
                .getRaftTerm();
    }

    double pauseMillis() {
        return calls.longestPause().toNanos() / 1e6;
    }

    long failed() {
        return calls.failed();
    }

    String text() {
        return figure(
                "pause %,.0f ms, longest call %,.0f ms, %,d failed%s, %d wrong, %d new terms",
                pauseMillis(),
                calls.longest().toNanos() / 1e6,
                failed(),
                failed() == 0 ? "" : " (" + calls.firstError() + ")",
                calls.wrong(),
                terms);
    }
}
