package io.lockstep.proto.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.mark.Mark;
import java.util.List;
import org.junit.jupiter.api.Test;

class TermIdListsTest {
    @Test
    void begun_afterATermWithoutWrites_replacesItsMark() {
        List<Mark> marks = TermIdLists.appended(
                TermIdLists.appended(TermIdLists.appended(List.of(), 7, 1, 10), 8, 20, 10), 9, 20, 10);

        assertThat(marks).extracting(Mark::getId).containsExactly(7L, 9L);
        assertThat(List.of(TermIdLists.at(marks, 1), TermIdLists.at(marks, 20), TermIdLists.at(marks, 21)))
                .containsExactly(0L, 7L, 9L);
    }

    @Test
    void begun_atTheBound_dropsTheOldest() {
        List<Mark> marks = List.of();
        for (int term = 1; term <= 5; term++) {
            marks = TermIdLists.appended(marks, term, 10L * term, 3);
        }

        assertThat(marks).extracting(Mark::getId).containsExactly(3L, 4L, 5L);
    }
}
