package io.lockstep.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.error.KvException;
import io.netty.channel.embedded.EmbeddedChannel;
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

    private final class Body {
        final EmbeddedChannel channel = new EmbeddedChannel();
        final LargeBodyPacer pacer =
                new LargeBodyPacer(channel.eventLoop(), channel.config()::setAutoRead, () -> refused++);

        Body() {
            channel.freezeTime();
            pacer.awaitTurn(budget, channel.remoteAddress(), BODY_BYTES, AMPLE);
        }

        boolean isRead() {
            channel.runPendingTasks();
            return channel.config().isAutoRead();
        }
    }

    @Test
    void largeBody_waitsUntilAnotherIsAnswered() {
        Body first = new Body();
        Body second = new Body();
        assertThat(first.isRead()).isTrue();
        first.pacer.onBody(true);
        assertThat(second.isRead()).isFalse();

        first.pacer.endTurn();
        assertThat(second.isRead()).isTrue();
        second.pacer.endTurn();
        assertThat(budget.used()).isZero();
    }

    @Test
    void stalledBody_losesItsTurn() {
        Body stalled = new Body();
        Body next = new Body();
        assertThat(stalled.isRead()).isTrue();

        stalled.channel.advanceTimeBy(1, TimeUnit.SECONDS);

        assertThat(stalled.isRead()).isTrue();
        assertThat(next.isRead()).isTrue();
    }

    @Test
    void refusal_sparesABodyThatIsCompleteAlready() {
        new Body();
        Body complete = new Body();
        Body waiting = new Body();
        complete.pacer.onBody(true);
        budget.close(KvException.tooManyRequests());
        complete.channel.runPendingTasks();
        assertThat(refused).isZero();
        waiting.channel.runPendingTasks();
        assertThat(refused).isOne();
    }
}
