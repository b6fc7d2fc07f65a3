package io.lockstep.node.serve.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StateHashVoteTest {
    @Test
    void allAgree_nobodyIsCorrupt() {
        assertThat(StateHashVote.corrupt(new TreeMap<>(Map.of(1L, 7, 2L, 7, 3L, 7)), 3))
                .isEmpty();
        assertThat(StateHashVote.corrupt(new TreeMap<>(Map.of(1L, 7)), 3)).isEmpty();
    }

    @Test
    void oneDiffersFromAMajority_isCorrupt() {
        assertThat(StateHashVote.corrupt(new TreeMap<>(Map.of(1L, 7, 2L, 8, 3L, 7)), 3))
                .containsExactly(2L);
        assertThat(StateHashVote.corrupt(new TreeMap<>(Map.of(1L, 7, 2L, 8, 3L, 7, 4L, 9, 5L, 7)), 5))
                .containsExactly(2L, 4L);
    }

    @Test
    void noMajority_nobodyKnowsWho() {
        assertThat(StateHashVote.corrupt(new TreeMap<>(Map.of(1L, 7, 2L, 8)), 3))
                .containsExactly(StateHashVote.NOBODY_KNOWS);
        assertThat(StateHashVote.corrupt(new TreeMap<>(Map.of(1L, 7, 2L, 7, 3L, 8)), 5))
                .containsExactly(StateHashVote.NOBODY_KNOWS);
    }
}
