package io.lockstep.node.serve.propose;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.serve.propose.ProposalBatch.InFlight;
import io.lockstep.node.serve.propose.SimulatedLog.Outcome;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SendWindowTest {
    private static final int ENTRY = 16 << 10;
    private static final int LARGE = 100 << 10;

    private final SendWindow window = farApart(1_000);
    private final SimulatedLog log = new SimulatedLog();

    /** A window of so many entries. */
    private static SendWindow farApart(int entries) {
        SendWindow window = new SendWindow(entries, 0);
        round(window, entries * SendWindow.NANOS_PER_ENTRY);
        return window;
    }

    private static boolean isOpen(SendWindow window) {
        return window.opensFrom() != SendWindow.CLOSED;
    }

    private static InFlight alone(int bytes) {
        return new InFlight(1, bytes, bytes, 0, false);
    }

    private static void round(SendWindow window, long nanos) {
        window.sent(1);
        window.committed(alone(1), nanos);
    }

    @Test
    void opensFrom_entriesOut_closesAtItsEntries() {
        SendWindow few = farApart(32);
        assertThat(sendAll(few)).isEqualTo(32);
        few.done(alone(1), 1);
        assertThat(isOpen(few)).isTrue();
    }

    private static int sendAll(SendWindow window) {
        int sent = 0;
        while (isOpen(window)) {
            window.sent(1);
            sent++;
        }
        return sent;
    }

    @Test
    void opensFrom_noRoundYet_holdsAFewEntries() {
        assertThat(sendAll(new SendWindow(32, 0))).isEqualTo(SendWindow.MIN_ENTRIES);
    }

    @Test
    void opensFrom_membersNear_wantsASecondEntryOfSomeSize() {
        SendWindow near = new SendWindow(32, 0);
        assertThat(near.opensFrom()).isZero();
        near.sent(ENTRY);
        assertThat(near.opensFrom()).isEqualTo(ENTRY / 2);
        near.done(alone(ENTRY), 1);
        assertThat(near.opensFrom()).isZero();
    }

    @Test
    void opensFrom_membersFarApart_holdsAnEntryForEachBitOfTheRound() {
        SendWindow far = new SendWindow(32, 0);
        round(far, 20 * SendWindow.NANOS_PER_ENTRY);
        assertThat(sendAll(far)).isEqualTo(20);
    }

    @Test
    void opensFrom_roundsGrowLongUnderLoad_holdsNoMoreThanTheShortestAllows() {
        SendWindow loaded = new SendWindow(32, 0);
        round(loaded, SendWindow.NANOS_PER_ENTRY);
        round(loaded, 50 * SendWindow.NANOS_PER_ENTRY);
        assertThat(sendAll(loaded)).isEqualTo(SendWindow.MIN_ENTRIES);
    }

    @Test
    void opensFrom_longRoundsWhileCpuIsShort_sendsOnlyLargeEntriesBehindTheFirst() {
        assertThat(window.opensFromIfShortOfCpu()).isZero();
        window.sent(1);
        assertThat(window.opensFromIfShortOfCpu()).isEqualTo(64 << 10);
    }

    @Test
    void opensFrom_largerEntryThanTheWindow_goesOutAlone() {
        assertThat(isOpen(window)).isTrue();
        window.sent(SendWindow.MAX_BYTES);
        assertThat(isOpen(window)).isFalse();
        window.done(alone(SendWindow.MAX_BYTES), 1);
        assertThat(isOpen(window)).isTrue();
    }

    /** Commits entries of these sizes one after the other, each in the given time. Returns the time at the end. */
    private static long commit(SendWindow window, List<Integer> sizes, long roundMillis, long startNanos) {
        long nowNanos = startNanos;
        for (int bytes : sizes) {
            InFlight entry = new InFlight(1, bytes, window.sent(bytes), nowNanos, false);
            nowNanos += roundMillis * 1_000_000;
            window.committed(entry, nowNanos);
        }
        return nowNanos;
    }

    @Test
    void entryBytes_loadChanges_staysAQuarterOfABoundedWindow() {
        SendWindow near = new SendWindow(32, 0);
        long nowNanos = commit(near, nCopies(2_000, 100), 1, 0);
        assertThat(near.entryBytes()).isEqualTo(SendWindow.MIN_BYTES / 4);
        nowNanos = commit(near, List.of(2 << 20), 1, nowNanos);
        assertThat(near.entryBytes()).isEqualTo(SendWindow.MAX_BYTES / 4);
        commit(near, nCopies(2, ENTRY), 250, nowNanos);
        assertThat(near.entryBytes()).as("after one slow moment").isEqualTo(SendWindow.MAX_BYTES / 4);
    }

    @Test
    void opensFrom_busyCpusAfterAStall_holdsAFewEntriesAgain() {
        SendWindow near = new SendWindow(32, 0);
        long nowNanos = commit(near, List.of(1), 1, 0);
        nowNanos = commit(near, nCopies(10, 1), 200, nowNanos);
        commit(near, List.of(1), 15, nowNanos);
        assertThat(sendAll(near)).isEqualTo(SendWindow.MIN_ENTRIES);
    }

    /**
     * etcd #22450: a leader's backlog never shrank after a stall. Here the leader sends only as much as the log has
     * recently completed, and the rest waits in a bounded queue.
     */
    @ParameterizedTest
    @ValueSource(ints = {10, 150, 300})
    @Tag("full")
    void opensFrom_slowLog_holdsWhatComesBackInARound(int roundTripMillis) {
        log.roundTripMillis = roundTripMillis;
        log.bytesPerSecond = 1_250_000;
        log.run(600, ENTRY, 30_000);
        Outcome overload = log.run(600, ENTRY, 20_000);
        assertThat(overload.refused()).isPositive();
        assertThat(overload.longestRoundMillis()).isLessThan(4 * roundTripMillis + 300);
        assertThat(overload.puts() * ENTRY).as("the link stays busy").isGreaterThan(18 * log.bytesPerSecond);
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 300})
    void largePuts_membersBecomeFarUnderLoad_takeOneRoundTripAndNoneIsRefused(int roundTripMillis) {
        log.run(16, LARGE, 2_000);
        log.roundTripMillis = roundTripMillis;
        assertThat(log.run(16, LARGE, 3_000).refused()).isZero();
        Outcome far = log.run(16, LARGE, 50L * roundTripMillis);
        assertThat(far.refused()).isZero();
        assertThat(far.puts()).isGreaterThan(16 * 45);
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 300})
    void largePuts_burstAtQuietFarMembers_noneIsRefused(int roundTripMillis) {
        log.roundTripMillis = roundTripMillis;
        log.run(1, 100, 5_000);
        assertThat(log.run(64, LARGE, 5_000).refused()).isZero();
    }

    @Test
    void largePuts_fewClientsWhileTheLinkIsSlow_waitAndNoneIsRefused() {
        log.roundTripMillis = 150;
        log.run(16, LARGE, 3_000);
        log.bytesPerSecond = 400_000;
        assertThat(log.run(16, LARGE, 10_000).refused()).isZero();
        assertThat(log.run(60, LARGE, 10_000).refused()).as("overload").isPositive();
    }

    @Test
    void largePuts_fsyncTakesASecond_noneIsRefused() {
        log.syncMillis = 1_000;
        log.run(1, 100, 10_000);
        Outcome slow = log.run(16, LARGE, 60_000);
        assertThat(slow.refused()).isZero();
        assertThat(slow.puts()).isGreaterThan(16 * 25);
    }

    @Test
    void puts_slowLeaderHasHandedOver_areAtOnceAsWithoutTheFault() {
        log.syncMillis = 300;
        log.run(16, LARGE, 10_000);
        log.run(0, 0, 2_000);
        log.syncMillis = 0;
        log.driver.leads(2, 2);
        SimulatedLog healthy = new SimulatedLog();
        healthy.driver.leads(2, 2);
        assertThat(log.run(16, LARGE, 100)).isEqualTo(healthy.run(16, LARGE, 100));
    }
}
