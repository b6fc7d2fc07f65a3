package io.lockstep.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.error.KvException;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LargeBodyPacerTest {
    private static final int BODY_BYTES = 100_000;
    private static final Duration AMPLE = Duration.ofMinutes(10);
    private static final HttpLimits LIMITS =
            new HttpLimits(AMPLE, AMPLE, AMPLE, 1024, 1024, BODY_BYTES, 3 * BODY_BYTES);

    private final AdmissionControl admission = new AdmissionControl(KvException::tooManyRequests);
    private final Budget budget = LargeBodyPacer.budget(LIMITS, admission);
    private int refused;

    private EmbeddedChannel announce(int bytes) {
        RequestDecoder requests = new RequestDecoder(LIMITS, null);
        EmbeddedChannel channel =
                new EmbeddedChannel(requests, new LargeBodyPacer(budget, LIMITS, requests, () -> refused++));
        channel.freezeTime();
        send(channel, "POST / HTTP/1.1\r\nContent-Length: " + bytes + "\r\n\r\n");
        return channel;
    }

    private static void send(EmbeddedChannel channel, String text) {
        channel.writeInbound(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII)));
        channel.releaseInbound();
    }

    private static boolean isRead(EmbeddedChannel channel) {
        channel.runPendingTasks();
        return channel.config().isAutoRead();
    }

    @Test
    void largeBody_waitsUntilAnotherIsAnswered_butASmallOneDoesNot() {
        EmbeddedChannel first = announce(BODY_BYTES);
        EmbeddedChannel second = announce(BODY_BYTES);
        send(first, "a".repeat(BODY_BYTES));
        assertThat(isRead(second)).isFalse();
        assertThat(isRead(announce(100))).isTrue();

        first.writeOutbound("the answer");
        assertThat(isRead(second)).isTrue();
        second.finishAndReleaseAll();
        assertThat(budget.used()).isZero();
    }

    @Test
    void stalledBody_losesItsTurn() {
        EmbeddedChannel stalled = announce(BODY_BYTES);
        EmbeddedChannel next = announce(BODY_BYTES);
        stalled.advanceTimeBy(1, TimeUnit.SECONDS);
        assertThat(isRead(stalled)).isTrue();
        assertThat(isRead(next)).isTrue();
    }

    @Test
    void refusal_sparesABodyThatIsCompleteAlready() {
        announce(BODY_BYTES);
        EmbeddedChannel complete = announce(BODY_BYTES);
        EmbeddedChannel waiting = announce(BODY_BYTES);
        send(complete, "a".repeat(BODY_BYTES));
        budget.close(KvException.tooManyRequests());
        complete.runPendingTasks();
        assertThat(refused).isZero();
        waiting.runPendingTasks();
        assertThat(refused).isOne();
    }
}
