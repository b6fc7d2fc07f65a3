package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Status;
import io.lockstep.client.FakeMember.Fault;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The failure of a blocking call shows who has made the call. */
final class CallerStackTest {
    private final FakeMember member = new FakeMember();
    private final KvClient client = KvClient.builder()
            .endpoints(member.endpoint())
            .timeout(Duration.ofSeconds(30))
            .build();

    @AfterEach
    void close() {
        client.close();
        member.close();
    }

    private static void saveTheOrder(Runnable call) {
        call.run();
    }

    @Test
    void put_refusedOrUnknown_keepsItsTypeAndText() {
        member.next(
                Fault.before(Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied")),
                Fault.afterApplying(Status.INTERNAL));

        assertThatThrownBy(() -> saveTheOrder(() -> client.keys().put("k", "v")))
                .isExactlyInstanceOf(DefiniteFailure.class)
                .hasMessage("etcdserver: permission denied")
                .hasStackTraceContaining(member.endpoint())
                .hasStackTraceContaining("saveTheOrder");
        assertThatThrownBy(() -> saveTheOrder(() -> client.keys().put("k", "v")))
                .isExactlyInstanceOf(UnknownOutcome.class)
                .hasStackTraceContaining("saveTheOrder");
    }

    @Test
    void mutex_withoutALease_showsTheCaller() {
        assertThatThrownBy(() -> saveTheOrder(client.keys().mutex("m")::lock))
                .isInstanceOf(ClientException.class)
                .hasStackTraceContaining("saveTheOrder");
    }

    @Test
    void failure_thatCallersShare_showsEachItsOwnStack() {
        member.next(Fault.before(Status.PERMISSION_DENIED));
        CompletableFuture<?> shared = client.keys().async().get("k");

        Throwable first = catchThrowable(() -> saveTheOrder(() -> BlockingCallAdapter.outcome(shared)));
        Throwable second = catchThrowable(() -> BlockingCallAdapter.outcome(shared));

        assertThat(first).hasStackTraceContaining("saveTheOrder");
        assertThat(second.getStackTrace())
                .noneMatch(frame -> frame.getMethodName().equals("saveTheOrder"));
    }

    @Test
    void failure_ofAnotherTypeOnTheEventLoop_showsTheCallerToo() {
        RuntimeException failure = new IllegalStateException("not a number");
        failure.setStackTrace(new StackTraceElement[] {new StackTraceElement("io.netty.Loop", "run", null, 1)});

        assertThatThrownBy(
                        () -> saveTheOrder(() -> BlockingCallAdapter.outcome(CompletableFuture.failedFuture(failure))))
                .isSameAs(failure)
                .hasStackTraceContaining("saveTheOrder");
    }
}
