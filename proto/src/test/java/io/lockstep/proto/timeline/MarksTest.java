package io.lockstep.proto.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.mark.Mark;
import java.util.List;
import org.junit.jupiter.api.Test;

class MarksTest {
    @Test
    void begun_afterATermWithoutWrites_replacesItsMark() {
        List<Mark> marks = Marks.begun(Marks.begun(Marks.begun(List.of(), 7, 1, 10), 8, 20, 10), 9, 20, 10);

        assertThat(marks).extracting(Mark::getId).containsExactly(7L, 9L);
        assertThat(List.of(Marks.at(marks, 1), Marks.at(marks, 20), Marks.at(marks, 21)))
                .containsExactly(0L, 7L, 9L);
    }

    @Test
    void begun_atTheBound_dropsTheOldest() {
        List<Mark> marks = List.of();
        for (int term = 1; term <= 5; term++) {
            marks = Marks.begun(marks, term, 10L * term, 3);
        }

        assertThat(marks).extracting(Mark::getId).containsExactly(3L, 4L, 5L);
    }
}
