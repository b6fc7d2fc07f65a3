package io.lockstep.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.rpc.CallbackMetrics;
import io.lockstep.node.rpc.port.TestPort;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpTimeoutHandlerTest {
    private static final HttpLimits LIMITS = HttpLimits.of(TestPort.LIMITS);

    private final AdmissionControl admission = new AdmissionControl(IllegalStateException::new);
    private final Budget bodies = admission.newBudget("bodies", new BudgetLimits(1, 1, Duration.ofHours(1)));
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @BeforeEach
    void receiveForTenTimeouts() {
        HttpMemoryLimiter memory =
                new HttpMemoryLimiter(1 << 20, new CallbackMetrics(new PrometheusRegistry()), admission);
        Counter ended = Counter.builder()
                .name("ended")
                .labelNames("reason")
                .withoutExemplars()
                .build();
        channel.freezeTime();
        channel.pipeline()
                .addLast(
                        new HttpTimeoutHandler(LIMITS, memory, bodies, new HttpTimeoutHandler.Drops(ended, admission)));
        for (int i = 0; i < 10; i++) {
            assertThat(survivesATimeoutWith(20_000)).isTrue();
        }
    }

    @Test
    void slowBody_thatOnlyTrickles_isEnded() {
        assertThat(survivesATimeoutWith(100)).isFalse();
    }

    @Test
    void slowBody_forWhoseMemoryAnotherWaits_isEnded() {
        bodies.charge(new ClientId("", "slow"), 1);
        bodies.acquire(new ClientId("", "other"), 1, System.nanoTime() + TimeUnit.HOURS.toNanos(1));

        assertThat(survivesATimeoutWith(20_000)).isFalse();
    }

    private boolean survivesATimeoutWith(int bytes) {
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
        channel.advanceTimeBy(LIMITS.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        return admission.dropCount(DropReason.SLOW_REQUEST) == 0;
    }
}
