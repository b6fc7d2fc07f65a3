package io.lockstep.node.base.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.SlowClients.Kind;
import io.lockstep.node.base.admission.SlowClients.Shortage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SlowClientsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int TIMEOUT_TICKS = 600;
    private static final int STALL_TICKS = 20;

    private final AdmissionControl admission = TestAdmission.control();
    private final SlowClients slowClients =
            new SlowClients(new SlowClients.Timeouts(TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT), admission);
    private final List<String> dropped = new ArrayList<>();
    private long ticks;

    private SlowClients.Wait await(Kind kind, String client, long bytes, LongSupplier progress) {
        SlowClients.Wait wait = slowClients.newWait(kind, client, progress, _ -> dropped.add(client));
        wait.hold(bytes);
        wait.begin();
        return wait;
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            slowClients.onTick(++ticks * SlowClients.TICK.toNanos());
        }
    }

    private void lacking(Kind kind, long bytes, String... waiting) {
        slowClients.measure(kind, () -> new Shortage(bytes, Set.of(waiting)));
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST", "JSON_REQUEST", "RESPONSE", "JSON_RESPONSE", "STREAM"})
    void timeout_countsFromTheLastProgress(Kind kind) {
        await(kind, "slow", 0, () -> Math.min(ticks, 3_000) / 100);

        tick(3_000 + TIMEOUT_TICKS - 1);
        assertThat(dropped).isEmpty();
        tick(100);

        assertThat(dropped).containsExactly("slow");
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST", "JSON_REQUEST", "FIRST_REQUEST", "RESPONSE"})
    void timeout_whileOthersWait_countsFromTheBeginning(Kind kind) {
        await(kind, "trickling", 0, () -> ticks);
        tick(10 * TIMEOUT_TICKS);
        assertThat(dropped).isEmpty();

        lacking(kind, 1);
        tick(1);

        assertThat(dropped).containsExactly("trickling");
    }

    @Test
    void timeout_ofALargeResponse_isLonger_andAChunkHasNone() {
        await(Kind.RESPONSE, "large", 64 << 20, () -> 0);
        await(Kind.RESPONSE, "chunk", 1, () -> 0).removeTimeout();
        await(Kind.FIRST_REQUEST, "unused", 0, () -> 0);

        tick(2 * TIMEOUT_TICKS);
        assertThat(dropped).isEmpty();
        tick(10 * TIMEOUT_TICKS);

        assertThat(dropped).containsExactly("large");
        assertThat(admission.dropCount(DropReason.UNREAD_RESPONSE)).isOne();
    }

    @Test
    void shortage_dropsStalledClients_firstThoseThatHoldMost_butNotForEachOther() {
        await(Kind.RESPONSE, "slow", 100, () -> ticks / 10);
        await(Kind.RESPONSE, "modest", 5, () -> 0);
        await(Kind.RESPONSE, "greedy", 4, () -> 0);
        await(Kind.RESPONSE, "greedy", 4, () -> 0);
        lacking(Kind.RESPONSE, 1, "other");
        tick(STALL_TICKS);
        lacking(Kind.RESPONSE, 1, "greedy");
        tick(100);
        assertThat(dropped).isEmpty();

        lacking(Kind.RESPONSE, 1, "other");
        tick(100);

        assertThat(dropped).containsExactly("greedy", "modest", "greedy");
    }

    @Test
    void shortage_ofBuffers_dropsTheLongestSilence_untilEnoughIsFree() {
        await(Kind.JSON_MEMORY, "old", 10, () -> 0);
        await(Kind.JSON_MEMORY, "served", 10, () -> 0).pause();
        tick(5);
        await(Kind.JSON_MEMORY, "large", 50, () -> 0);
        tick(5);

        lacking(Kind.JSON_MEMORY, 10);
        tick(1);

        assertThat(dropped).containsExactly("old");
        assertThat(slowClients.heldBytes(Kind.JSON_MEMORY)).isEqualTo(60);
    }

    @Test
    void pauseOfThisProcess_isNoStall() {
        await(Kind.RESPONSE, "client", 1, () -> 0);
        lacking(Kind.RESPONSE, 1, "other");
        tick(1);

        ticks += 10 * STALL_TICKS;
        tick(1);

        assertThat(dropped).isEmpty();
    }

    @Test
    void wait_thatBeginsAgain_getsItsWholeTimeout() {
        SlowClients.Wait wait = await(Kind.STREAM, "client", 0, () -> 0);
        tick(TIMEOUT_TICKS);
        wait.end();
        tick(TIMEOUT_TICKS);
        wait.begin();

        tick(TIMEOUT_TICKS);
        assertThat(dropped).isEmpty();
        tick(1);

        assertThat(dropped).containsExactly("client");
    }
}
