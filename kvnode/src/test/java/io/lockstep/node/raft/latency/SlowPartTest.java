package io.lockstep.node.raft.latency;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlowPartTest {
    private final SimulatedLatencies cluster = new SimulatedLatencies(3);

    @Test
    void membersThatAllLackCpu_areNamedOnlyIfThatLasts() {
        cluster.cpuWaitPercent = member -> 40;
        assertThat(cluster.run(25).slowMembers()).isEmpty();
        assertThat(cluster.run(10).slowMembers()).hasSize(3);
    }

    @Test
    void throttledMember_isNamedForItsCpu_andForItsDiskOnlyIfThatIsSlowToo() {
        cluster.cpuWaitPercent = member -> member == 1 ? 70 : 0;
        cluster.slowDisk(1, 92);
        cluster.farMember(1, 80);
        assertThat(cluster.run(10).slowMembers())
                .singleElement()
                .asString()
                .startsWith("node1: it is short of CPU, and waits for it 70 %")
                .doesNotContain("Also");
        cluster.slowDisk(1, 300);
        assertThat(cluster.run(10).slowMembers()).singleElement().asString().contains("fsync takes 300 ms");
    }

    @Test
    void disk_slow_isNamedUntilItRecovers() {
        cluster.slowDisk(2, 300);
        assertThat(cluster.run(3).slowMembers()).containsExactly("node2: fsync takes 300 ms; the others take 2 ms");
        cluster.slowDisk(2, 2);
        assertThat(cluster.run(3).slowMembers()).isEmpty();
    }

    @Test
    void disk_withoutWritesForAMinute_isNotJudged() {
        cluster.slowDisk(2, 300);
        cluster.run(10).logBytes = 0;
        assertThat(cluster.run(60).slowMembers()).isEmpty();
    }

    @Test
    void member_farForAWhile_isNamedAloneAndNeverAsLossy() {
        cluster.farMember(1, 400);
        assertThat(cluster.run(10).slowMembers())
                .containsExactly("node1: a round trip to its nearest voter takes 400 ms; the others take 1 ms");
        cluster.farMember(1, 1);
        assertThat(cluster.run(3).slowMembers()).isEmpty();
    }

    @Test
    void member_lossyAndWithASlowDisk_hasOneLine() {
        cluster.slowDisk(1, 300);
        for (int second = 0; second < 60; second++) {
            cluster.farMember(1, second % 3 == 0 ? 210 : 1);
            cluster.run(1);
        }
        assertThat(cluster.slowMembers())
                .singleElement()
                .asString()
                .startsWith("node1: fsync")
                .contains(". Also, 33 % of its round trips are late");
    }

    @Test
    void link_slowerThanADetour_isNamedAtBothEnds() {
        cluster.roundTripMillis = (from, to) -> from + to == 1 ? 280 : 1;
        String text = ": a round trip to one voter takes 280 ms; through a third it would take 2 ms";
        assertThat(cluster.run(10).slowMembers()).containsExactly("node0" + text, "node1" + text);
    }

    @Test
    void log_thatFallsBehind_isNamedUntilItHasCaughtUp() {
        cluster.durableIndex = (member, second) -> 100 + (member == 2 ? second / 2 : second);
        assertThat(cluster.run(22).slowMembers()).containsExactly("node2: its log is 9 s behind the others'");
        cluster.durableIndex = (member, second) -> member == 2 ? 500 : 200;
        assertThat(cluster.run(20).slowMembers()).isEmpty();
    }

    @Test
    void members_allSlowOrFar_areNotNamed() {
        cluster.syncMillis = member -> 200 + 100L * member;
        cluster.roundTripMillis = (from, to) -> 70L * Math.abs(from - to);
        assertThat(cluster.run(60).slowMembers()).isEmpty();
    }
}
