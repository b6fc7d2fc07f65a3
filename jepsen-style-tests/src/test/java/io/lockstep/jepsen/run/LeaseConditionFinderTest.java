package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.Intervals;
import io.lockstep.jepsen.check.Intervals.Interval;
import io.lockstep.jepsen.participant.LeaseConditions;
import io.lockstep.jepsen.participant.LeaseConditions.Probe;
import io.lockstep.jepsen.run.NodeStatePoller.Sample;
import io.lockstep.jepsen.run.NodeStatePoller.State;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class LeaseConditionFinderTest {
    private static final long STEP_NANOS = 500_000_000;

    /** Each node has a letter for each step: it leads, follows, is down, or knows no leader (-). */
    private static LeaseConditions find(boolean keepsAges, String... nodes) {
        List<Probe> probes = new ArrayList<>();
        List<Sample> states = new ArrayList<>();
        int steps = nodes[0].length();
        for (int step = 0; step < steps; step++) {
            for (int node = 1; node <= nodes.length; node++) {
                State state = List.of(State.LEADS, State.FOLLOWS, State.DOWN, State.KNOWS_NO_LEADER)
                        .get("LFD-".indexOf(nodes[node - 1].charAt(step)));
                states.add(new Sample(step * STEP_NANOS, node, state, node, false));
                if (state == State.LEADS || state == State.FOLLOWS) {
                    probes.add(new Probe(step * STEP_NANOS, node, 1));
                }
            }
        }
        return new LeaseConditionFinder(new Interval(0, steps * STEP_NANOS), probes, states, false)
                .find(Intervals.NONE, keepsAges);
    }

    @Test
    void deadFollower_excusesNothing() {
        LeaseConditions conditions = find(true, "LLLLLLL", "FDDDDDF");
        assertThat(conditions.outages()).isEqualTo(Intervals.NONE);
        assertThat(conditions.agesLostNanos()).isEmpty();
    }

    @Test
    void election_isAnOutage_andLosesTheAgesOnlyInEtcd() {
        LeaseConditions conditions = find(true, "LLDDDDD", "FF---LL");
        assertThat(conditions.outages()).isEqualTo(Intervals.of(STEP_NANOS, 5 * STEP_NANOS));
        assertThat(conditions.agesLostNanos()).isEmpty();
        assertThat(find(false, "LLDDDDD", "FF---LL").agesLostNanos()).contains(5 * STEP_NANOS);
    }

    @Test
    void absentMember_losesTheAgesOnlyIfItLeadsSoon() {
        assertThat(find(true, "LDDDFF", "FDDDLL").agesLostNanos()).containsExactly(4 * STEP_NANOS);
        assertThat(find(true, "LLLLLF", "F---FL").agesLostNanos()).containsExactly(4 * STEP_NANOS);
        assertThat(find(true, "LLLLLLLLLLLLLF", "FDFFFFFFFFFFFL").agesLostNanos())
                .isEmpty();
    }
}
