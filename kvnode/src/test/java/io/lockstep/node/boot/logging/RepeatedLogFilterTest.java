package io.lockstep.node.boot.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.spi.FilterReply;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RepeatedLogFilterTest {
    private static final String JRAFT = "com.alipay.sofa.jraft.core.NodeImpl";
    private static final long SECOND = TimeUnit.SECONDS.toMillis(1);

    private final RepeatedLogFilter filter = new RepeatedLogFilter();
    private long nowMillis = 1_000_000;

    @Test
    @Tag("full")
    void lineOfALibrary_twiceASecondForADay_appearsATenfoldNotAHundredThousandfold() {
        long before = nowMillis;
        int shown = 0;
        while (nowMillis - before < TimeUnit.DAYS.toMillis(1)) {
            shown += passes(JRAFT, "Fail to reach {}") ? 1 : 0;
            nowMillis += SECOND / 2;
        }
        assertThat(shown).isBetween(5, 12);
    }

    @Test
    void lineOfALibrary_afterAnHourWithoutIt_isNewsAgain() {
        assertThat(passes(JRAFT, "Fail to reach {}")).isTrue();
        assertThat(passes(JRAFT, "Fail to reach {}")).isFalse();
        assertThat(passes(JRAFT, "another")).isTrue();
        nowMillis += TimeUnit.HOURS.toMillis(1) + 1;
        assertThat(passes(JRAFT, "Fail to reach {}")).isTrue();
    }

    @Test
    void lineOfOurs_always_appears() {
        assertThat(passes("io.lockstep.node.KvNode", "it happened")).isTrue();
        assertThat(passes("io.lockstep.node.KvNode", "it happened")).isTrue();
    }

    @Test
    void lineThatOneOfOursSaysBetter_never_appears() {
        assertThat(passes(
                        "com.alipay.sofa.jraft.core.Replicator",
                        "Fail to issue RPC to {}, consecutiveErrorTimes={}, error={}, groupId={}"))
                .isFalse();
        assertThat(passes(
                        "io.netty.util.internal.MacAddressUtil",
                        "Failed to find a usable hardware address from the network interfaces; using random"
                                + " bytes: 26:76"))
                .isFalse();
    }

    @Test
    void failedRequest_isHidden_onlyIfTheMemberStopsDuringItsElection() {
        assertThat(decideOnFailure("Client service is uninitialized.")).isEqualTo(FilterReply.DENY);
        assertThat(decideOnFailure("something else")).isEqualTo(FilterReply.NEUTRAL);
    }

    private FilterReply decideOnFailure(String cause) {
        LoggingEvent event = new LoggingEvent();
        event.setLoggerName(JRAFT);
        event.setMessage("handleRequest {} failed");
        event.setThrowableProxy(new ThrowableProxy(new IllegalStateException(cause)));
        return filter.decide(event);
    }

    private boolean passes(String logger, String message) {
        LoggingEvent event = new LoggingEvent();
        event.setLoggerName(logger);
        event.setMessage(message);
        event.setTimeStamp(nowMillis);
        return filter.decide(event) != FilterReply.DENY;
    }
}
