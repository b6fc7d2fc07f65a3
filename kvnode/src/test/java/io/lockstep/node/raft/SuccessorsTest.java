package io.lockstep.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.Successors.Candidate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SuccessorsTest {
    @Test
    void fitness_ofMembersWithOneFlawEach_followsHowLongTheFlawWouldPauseWrites() {
        Candidate best = new Candidate(true, true, true, 40, 100);
        Candidate oneEntryBehind = new Candidate(true, true, true, 900, 99);
        Candidate justRestarted = new Candidate(true, true, true, 2, 100);
        Candidate throttled = new Candidate(true, true, false, 900, 100);
        Candidate stillApplying = new Candidate(true, false, true, 900, 100);
        Candidate frozen = new Candidate(false, true, true, 900, 90);

        assertThat(Stream.of(best, oneEntryBehind, justRestarted, throttled, stillApplying, frozen)
                        .sorted(Successors.FITNESS))
                .containsExactly(frozen, stillApplying, throttled, justRestarted, oneEntryBehind, best);
    }
}
