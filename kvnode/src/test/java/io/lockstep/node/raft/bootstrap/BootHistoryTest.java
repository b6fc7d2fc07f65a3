package io.lockstep.node.raft.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.peer.Progress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

final class BootHistoryTest {
    private static Progress progress(long run, long mark, long term, long index) {
        return Progress.newBuilder()
                .setRun(run)
                .setMark(mark)
                .setTerm(term)
                .setIndex(index)
                .build();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "nothing is remembered,           0, 0,  0, 0,   ''",
        "the end of the last run,         1, 71, 3, 50,  ''",
        "the current run,                 2, 72, 5, 90,  ''",
        "entries that came back later,    1, 71, 3, 60,  entries 51 to 60",
        "a forgotten vote,                1, 71, 4, 50,  term 4",
        "a machine resumed from memory,   2, 72, 5, 95,  entries 91 to 95",
        "another start with this number,  2, 99, 1, 1,   the member's start number 2",
        "a later start,                   3, 73, 1, 1,   the member's start number 3"
    })
    void disk_comparedWithAPeersMemory_lacksWhatItHadReported(
            String what, long run, long mark, long term, long index, String lacks) {
        BootHistory boots = new BootHistory(List.of()).begin(71, 0, 0).begin(72, 3, 50);

        assertThat(boots.lacks(progress(run, mark, term, index), progress(2, 72, 5, 90)))
                .isEqualTo(lacks);
    }

    @Test
    void peer_thatMissedMoreStartsThanAreKept_accusesNobody() {
        BootHistory boots = new BootHistory(List.of());
        for (int mark = 1; mark <= BootHistory.MAX_BOOTS + 1; mark++) {
            boots = boots.begin(mark, 1, 1);
        }

        assertThat(boots.starts()).hasSize(BootHistory.MAX_BOOTS);
        assertThat(boots.lacks(progress(1, 1, 1, 1), boots.newest())).isEmpty();
        assertThat(boots.lacks(progress(2, 2, 1, 1), boots.newest())).isEmpty();
        assertThat(boots.lacks(progress(2, 1, 1, 1), boots.newest())).isNotEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "both are sound,                    false, false, false, true,  false, false",
        "one is set back,                   true,  false, false, true,  true,  false",
        "and all are starting,              true,  false, false, false, true,  false",
        "and an older leader has taken it,  true,  true,  false, true,  true,  false",
        "the others went on without it,     false, false, true,  true,  true,  false",
        "it is from another restore,        true,  false, true,  true,  true,  false",
        "and all are starting,              true,  false, true,  false, false, false"
    })
    void members_thatHaveCompared_stopAtMostOne(ArgumentsAccessor row) {
        BootHistory.Side one = new BootHistory.Side(row.getBoolean(1), row.getBoolean(2));
        BootHistory.Side other = new BootHistory.Side(row.getBoolean(3), row.getBoolean(4));

        assertThat(one.yieldsTo(other)).isEqualTo(row.getBoolean(5));
        assertThat(other.yieldsTo(one)).isEqualTo(row.getBoolean(6));
    }
}
