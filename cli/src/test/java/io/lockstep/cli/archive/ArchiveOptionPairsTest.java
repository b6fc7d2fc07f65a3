package io.lockstep.cli.archive;

import io.lockstep.cli.OptionPairs;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code PointInTimeRecoveryTest} shows the effects of the pairs that combine. */
final class ArchiveOptionPairsTest {
    @Test
    void pairs_thatCannotCombine_areRefused(@TempDir Path temp) {
        new OptionPairs("archive status .", """
                --write-out json
                --archive-key-file missing   | --write-out: can't be read
                """).check(temp);
        new OptionPairs("archive verify .", """
                --since 5
                --archive-key-file missing   | --since: can't be read
                """).check(temp);
        new OptionPairs("archive log . k", """
                --prefix                     | --from-key: exclude each other
                --from-key
                --since 5                    | --until: swap them
                --until 4
                --write-out json
                --archive-key-file missing   | --since: can't be read
                """).check(temp);
    }
}
