package io.lockstep.cli.keys;

import io.lockstep.cli.OptionPairs;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code UndoTest} runs the doubtful pairs that combine. */
final class KeyOptionPairsTest {
    @TempDir
    Path folder;

    @Test
    void get_refusesWhatExcludesEachOther() {
        new OptionPairs("get k", """
                --prefix            | --from-key: exclude each other | --raw: a single key
                --from-key          | --raw: a single key
                --rev 7             | --at: both select a revision
                --at 1h
                --limit 2
                --sort-by VALUE
                --order DESCEND
                --min-create-rev 3
                --max-create-rev 8
                --min-mod-rev 3
                --max-mod-rev 8
                --stream
                --keys-only         | --raw: as it is
                --count-only        | --raw: as it is
                --print-value-only  | --write-out: only for -w simple
                --raw               | --write-out: as it is | --hex: as it is
                --consistency stale
                --show-staleness
                --write-out json
                --hex
                """).check(folder);
    }

    @Test
    void history_refusesWhatExcludesEachOther() {
        new OptionPairs("history k", """
                --prefix            | --from-key: exclude each other
                --from-key
                --since 9           | --rev: where the list ends
                --rev 7
                --long
                --limit 2
                --consistency stale
                --write-out json    | --hex: only for -w simple
                --hex
                """).check(folder);
    }

    @Test
    void undo_refusesWhatExcludesEachOther() {
        new OptionPairs("undo", """
                --to 5                | --revision: give either | --prefix: needs a KEY | --hex k: leave out --hex \
                                      | --write-out k: and -w | --run k: needs --archive \
                                      | --archive-key-file k: needs --archive
                --revision 7          | --prefix: --prefix needs a KEY | --from-key: --from-key needs a KEY \
                                      | --archive: a single revision | --run: needs --archive | --hex: leave out --hex \
                                      | --archive-key-file: needs --archive | --write-out: and -w
                --prefix              | --from-key k --to 5: exclude each other
                --from-key
                --dry-run
                --yes
                --archive folder
                --archive-key-file keys
                --run 1
                --write-out json
                --hex
                """).check(folder);
    }
}
