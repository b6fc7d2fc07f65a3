package io.lockstep.node.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FitnessTest {
    @Test
    void fitness_ofMembersWithOneFlawEach_followsHowLongTheFlawWouldPauseWrites() {
        Fitness best = new Fitness(true, true, true, 40, 100);
        Fitness oneEntryBehind = new Fitness(true, true, true, 900, 99);
        Fitness justRestarted = new Fitness(true, true, true, 2, 100);
        Fitness throttled = new Fitness(true, true, false, 900, 100);
        Fitness stillApplying = new Fitness(true, false, true, 900, 100);
        Fitness frozen = new Fitness(false, true, true, 900, 90);

        assertThat(Stream.of(best, oneEntryBehind, justRestarted, throttled, stillApplying, frozen)
                        .sorted(Fitness.ORDER))
                .containsExactly(frozen, stillApplying, throttled, justRestarted, oneEntryBehind, best);
    }
}
