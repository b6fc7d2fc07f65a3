package io.lockstep.node.serve.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.state.apply.StateSizes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpaceUseTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            490 | 400 | 9000 | BY_HAND      | ''
            500 | 400 | 9000 | BY_HAND      | has used 50 % of its quota .* 400 B of that is history: "kv compact 7".* 72h .*
            790 | 100 | 9000 | BY_HAND      | ''
            790 | 700 | 9000 | BY_RETENTION | ''
            800 | 700 | 9000 | BY_RETENTION | .* a lower --auto-compaction-retention .*
            800 | 10  | 9000 | BY_HAND      | .*: raise --quota-backend-bytes.*
            800 | 10  | 9000 | BY_SOURCE    | .* delete keys at the site that leads and compact after each 50 B
            600 | 500 | 9000 | BY_SOURCE    | .*: compact at the site that leads.*
            90  | 0   | 10   | BY_HAND      | has used 90 % of the space that its disk allows .*: enlarge the disk.*
            """)
    void warning_namesWhatHelps(long total, long history, long spare, SpaceUse.Compaction compaction, String pattern) {
        assertThat(new SpaceUse(new StateSizes(total, 0, total, 0, 0), 1000, new DiskSpace(false, total, spare, 0), 7)
                        .warning(history, compaction))
                .matches(pattern);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | 9000 | 0   | 50  | is short of space on its disk, where other files .*, or enlarge the disk
            false | 9000 | 100 | 300 | .* other files .* 300 B of the state is history: "kv compact 7".*
            true  | 500  | 300 | 0   | has used 80 % of the space that the disk of its raft/ folder allows .*
            """)
    void warning_namesTheDiskAndWhatFillsIt(boolean holdsCopies, long used, long free, long history, String pattern) {
        var use = new SpaceUse(new StateSizes(400, 0, 400, 0, 0), 0, new DiskSpace(holdsCopies, used, free, 100), 7);

        assertThat(use.warning(history, SpaceUse.Compaction.BY_HAND)).matches(pattern);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            no snapshot yet,            0,   0,   200
            an older and smaller one,   60,  60,  140
            the next is half written,   60,  110, 90
            the old one is still there, 100, 160, 40
            the state has shrunk,       500, 500, 100
            """)
    void copies_countOnlyWhatIsNotOnDiskYet(String situation, long newest, long stored, long needed) {
        assertThat(DiskSpace.neededForCopies(100, newest, stored)).as(situation).isEqualTo(needed);
    }
}
