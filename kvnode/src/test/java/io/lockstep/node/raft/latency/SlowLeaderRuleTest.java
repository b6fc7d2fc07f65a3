package io.lockstep.node.raft.latency;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SlowLeaderRuleTest {
    private final SimulatedLatencies cluster = new SimulatedLatencies(3);

    @Test
    void leader_withASlowDisk_handsOverOnce() {
        cluster.slowDisk(0, 300);
        assertThat(cluster.run(600).handoverSeconds).containsExactly(6);
    }

    @Test
    void leader_farFromTwoCloseMembers_handsOverEvenWithoutWrites() {
        cluster.logBytes = 0;
        cluster.farMember(0, 150);
        assertThat(cluster.run(600).handoverSeconds).containsExactly(7);
    }

    @Test
    @Tag("full")
    void leader_inTheSmallerRegion_handsOverToTheMajority() {
        SimulatedLatencies five = new SimulatedLatencies(5);
        five.roundTripMillis = (from, to) -> (from < 2) == (to < 2) ? 1 : 150;
        assertThat(five.run(600).handoverSeconds).hasSize(1);
        assertThat(five.leader).isGreaterThan(1);
    }

    @Test
    void leader_thatIsThrottled_handsOverOnlyToAMemberWithSpareCpu() {
        cluster.slowDisk(0, 400);
        cluster.cpuWaitPercent = member -> member == 0 ? 70 : 30;
        assertThat(cluster.run(60).handoverSeconds).isEmpty();
        cluster.cpuWaitPercent = member -> member == 0 ? 70 : 4;
        assertThat(cluster.run(60).handoverSeconds).hasSize(1);
    }

    @Test
    void leader_belowTheFloorOrTheRatio_stays() {
        cluster.slowDisk(0, 45);
        cluster.run(60);
        cluster.syncMillis = member -> member == 0 ? 290 : 100;
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
    }

    @Test
    void leader_whoseDiskIsThrottledMostOfTheTime_handsOver() {
        for (int second = 0; second < 15; second++) {
            cluster.slowDisk(0, second % 5 == 0 ? 2 : 400);
            cluster.run(1);
        }
        assertThat(cluster.handoverSeconds).hasSize(1);
    }

    @Test
    void leader_slowForAMomentAndThenIdle_stays() {
        cluster.slowDisk(0, 400);
        cluster.run(3).logBytes = 0;
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
    }

    @Test
    @Tag("full")
    void leader_whenAllBecomeSlowAtOnce_stays() {
        Random random = new Random(1);
        cluster.roundTripMillis = (from, to) -> 150 + random.nextInt(300);
        cluster.run(600).syncMillis = member -> 100 + random.nextInt(800);
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
    }

    @Test
    void leader_whoseOwnLoadFillsItsLinks_staysUntilTheyAreSlowWithoutIt() {
        cluster.logBytes = 1 << 20;
        cluster.farMember(0, 500);
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
        cluster.logBytes = 1_000;
        assertThat(cluster.run(15).handoverSeconds).hasSize(1);
    }

    @Test
    void leader_whoseOneLargeEntryFillsItsLinks_probesLightlyAndStays() {
        cluster.logBytes = 1 << 20;
        cluster.leadersTransferNanos = 2_000_000_000;
        cluster.farMember(0, 100);
        assertThat(cluster.run(1).leadersPaddingBytes()).isLessThan(BandwidthProbes.BYTES);

        cluster.logBytes = 0;
        assertThat(cluster.run(40).handoverSeconds).isEmpty();

        cluster.leadersTransferNanos = 0;
        assertThat(cluster.run(15).handoverSeconds).hasSize(1);
    }

    @Test
    void leader_behindAThinLink_isNamedAndHandsOver() {
        cluster.logBytes = 200_000;
        cluster.paddingMillis = (from, to) -> from == 0 || to == 0 ? 262 : 3;
        assertThat(cluster.run(600).handoverSeconds).containsExactly(24);
        assertThat(cluster.slowMembers())
                .containsExactly("node0: sending 64 KiB to any voter takes 260 ms; the others take 1 ms");
        cluster.logBytes = 0;
        assertThat(cluster.run(75).slowMembers()).isEmpty();
    }

    @Test
    void leader_behindALinkTooThinForAWholeProbe_handsOverUnlessAllAreAsThin() {
        cluster.logBytes = 28_000;
        cluster.paddingMillis = (from, to) -> from == cluster.leader ? 20_000 : 2_100;
        cluster.roundTripMillis = (from, to) -> from == cluster.leader || to == cluster.leader ? 100 : 1;
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
        cluster.paddingMillis = (from, to) -> from == 0 || to == 0 ? 2_100 : 3;
        assertThat(cluster.run(40).handoverSeconds).hasSize(1);
    }

    @Test
    void leader_whoseEntriesFillLinksThatAreAllThin_stays() {
        cluster.logBytes = 240_000;
        cluster.run(60).paddingMillis = (from, to) -> from == cluster.leader ? 3_000 : 262;
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
    }

    @Test
    @Tag("full")
    void leader_behindALossyLink_handsOverUnlessAllLosePackets() {
        Random random = new Random(1);
        for (int percent : List.of(30, 15, 8, 4)) {
            cluster.roundTripMillis = (from, to) -> random.nextInt(100) < percent ? 250 : 1;
            assertThat(cluster.run(600).handoverSeconds).isEmpty();
        }
        cluster.roundTripMillis = (from, to) -> (from == 0 || to == 0) && random.nextInt(100) < 16 ? 250 : 1;
        assertThat(cluster.run(120).handoverSeconds).hasSize(1);
    }

    @Test
    void leader_withASlowDiskWhileAllLinksLosePackets_handsOver() {
        Random random = new Random(1);
        cluster.roundTripMillis = (from, to) -> random.nextInt(100) < 30 ? 250 : 1;
        cluster.run(60).slowDisk(0, 300);
        assertThat(cluster.run(10).handoverSeconds).hasSize(1);
    }

    @Test
    void leader_lateUnderItsOwnLoad_stays() {
        Random random = new Random(1);
        cluster.logBytes = 4 << 20;
        cluster.roundTripMillis = (from, to) -> (from == 0 || to == 0) && random.nextInt(100) < 28 ? 250 : 1;
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
    }

    @Test
    void leader_thatEveryMajorityNeeds_stays() {
        cluster.down.add(2);
        cluster.slowDisk(0, 300);
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
    }

    @Test
    void leaders_thatEachBecomeSlow_moveMinutesApart() {
        cluster.syncMillis = member -> member == cluster.leader ? 300 : 2;
        assertThat(cluster.run(400).handoverSeconds).containsExactly(6, 189, 372);
    }

    @Test
    void transfer_thatFails_isStillWanted() {
        cluster.transfersFail = true;
        cluster.slowDisk(0, 300);
        assertThat(cluster.run(60).handoverSeconds).startsWith(6, 7).contains(59);
    }

    @Test
    void leader_chosenByAnOperator_staysForThatTerm() {
        cluster.slowDisk(1, 300);
        cluster.moveLeader(1);
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
        cluster.term++;
        assertThat(cluster.run(15).handoverSeconds).hasSize(1);
    }

    @Test
    void member_ofAnOldRelease_isNotChosen() {
        cluster.ofOldRelease.addAll(List.of(1, 2));
        cluster.slowDisk(0, 300);
        assertThat(cluster.run(600).handoverSeconds).isEmpty();
        cluster.ofOldRelease.remove(2);
        assertThat(cluster.run(15).leader).isEqualTo(2);
    }
}
