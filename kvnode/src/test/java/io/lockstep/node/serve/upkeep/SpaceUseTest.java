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
        assertThat(new SpaceUse(new StateSizes(total, 0, total, 0, 0), 1000, spare, 7).warning(history, compaction))
                .matches(pattern);
    }
}
