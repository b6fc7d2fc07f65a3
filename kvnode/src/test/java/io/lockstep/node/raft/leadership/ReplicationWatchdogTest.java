package io.lockstep.node.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.leadership.ReplicationWatchdog.PeerProgress;
import io.lockstep.node.raft.leadership.ReplicationWatchdog.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationWatchdogTest {
    private static final long SECOND = 1_000_000_000L;
    // Monotonic time may be negative.
    private static final long START = -100 * SECOND;

    private final ReplicationWatchdog watchdog = new ReplicationWatchdog(10 * SECOND);

    /** When it looked last. */
    private long second = -1;

    @Test
    void peerThatLacksEntriesAndGetsNothing_losesItsLeader() {
        assertThat(check(0, peer(2, 5, 0), peer(3, 10, 0))).isInstanceOf(Verdict.None.class);
        assertThat(check(10, peer(2, 5, 0), peer(3, 10, 9))).isInstanceOf(Verdict.None.class);
        assertThat(check(11, peer(2, 5, 0), peer(3, 10, 10))).isEqualTo(new Verdict.HandOver(2));
        // The transfer gets its time, then the node stops.
        assertThat(check(20, peer(2, 5, 0), peer(3, 10, 19))).isEqualTo(new Verdict.HandOver(2));
        assertThat(check(21, peer(2, 5, 0), peer(3, 10, 20))).isEqualTo(new Verdict.Stop(2));
    }

    @Test
    void everyPeerStuck_stopsAtOnce() {
        check(0, peer(2, 5, 0), peer(3, 5, 0));
        assertThat(check(11, peer(2, 5, 0), peer(3, 5, 0))).isInstanceOf(Verdict.Stop.class);
    }

    @Test
    void peerThatIsServedOrUpToDateOrAway_isLeftAlone() {
        check(0, peer(2, 5, 0), peer(3, 10, 0));
        PeerProgress served = peer(2, 5, 59);
        PeerProgress upToDate = peer(3, 10, 0);
        PeerProgress away = new PeerProgress(4, true, false, 1, START);
        assertThat(check(60, served, upToDate, away)).isInstanceOf(Verdict.None.class);
    }

    /** Looked at between the moment when it came and the one when it was sent. */
    @Test
    void firstEntryAfterARest_isGivenTime() {
        check(60, peer(2, 10, 0), peer(3, 10, 0));
        assertThat(check(61, peer(2, 9, 0), peer(3, 9, 0))).isInstanceOf(Verdict.None.class);
        assertThat(check(71, peer(2, 9, 0), peer(3, 9, 0))).isInstanceOf(Verdict.None.class);
        assertThat(check(72, peer(2, 9, 0), peer(3, 9, 0))).isEqualTo(new Verdict.Stop(2));
    }

    /** Stopped by a signal, or with its whole machine: for all that time nothing was sent, with entries under way. */
    @Test
    void leaderThatStoodStill_isGivenTime() {
        check(5, peer(2, 5, 5), peer(3, 5, 5));
        second = 30;
        assertThat(check(31, peer(2, 5, 5), peer(3, 5, 5))).isInstanceOf(Verdict.None.class);
        assertThat(check(41, peer(2, 5, 5), peer(3, 5, 5))).isInstanceOf(Verdict.None.class);
        assertThat(check(42, peer(2, 5, 5), peer(3, 5, 5))).isInstanceOf(Verdict.Stop.class);
    }

    @Test
    void newLeader_isGivenTime() {
        second = 99;
        watchdog.check(START + second * SECOND, false, 10, List.of(peer(2, 5, 0)));
        assertThat(check(100, peer(2, 5, 0))).isInstanceOf(Verdict.None.class);
        assertThat(check(109, peer(2, 5, 0))).isInstanceOf(Verdict.None.class);
        assertThat(check(111, peer(2, 5, 0))).isInstanceOf(Verdict.Stop.class);
    }

    /** Looks every second until then. */
    private Verdict check(long atSecond, PeerProgress... peers) {
        Verdict last = new Verdict.None();
        while (second < atSecond) {
            assertThat(last).isNotInstanceOf(Verdict.Stop.class);
            second++;
            last = watchdog.check(START + second * SECOND, true, 10, List.of(peers));
        }
        return last;
    }

    private static PeerProgress peer(long id, long matched, long activeAtSecond) {
        return new PeerProgress(id, true, true, matched, START + activeAtSecond * SECOND);
    }
}
