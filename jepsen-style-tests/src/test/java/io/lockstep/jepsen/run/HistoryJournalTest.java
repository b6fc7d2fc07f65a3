package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.HistoryRecorder;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class HistoryJournalTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"written, UNKNOWN", "invented, INVALID"})
    void history_cutOffWhileAWriteIsInFlight_isJudgedButNeverValid(String read, Verdict verdict) throws IOException {
        Path file = folder.resolve("history.jsonl");
        try (HistoryJournal journal = new HistoryJournal(file, "register", List.of(FaultKind.CLOCK_BEYOND))) {
            HistoryRecorder recorder = journal.recorder();
            recorder.begin(0, 1, new Action.Write("r/0", "written"));
            Action action = new Action.Read("r/0", Consistency.LINEARIZABLE);
            int index = recorder.begin(1, 1, action);
            long now = System.nanoTime();
            Response response = new Response(2, true, List.of(new KeyVersion("r/0", read, 2, 2, 1)));
            recorder.add(new Operation(index, 1, 1, action, now, now, Outcome.OK, response, null));
            Files.writeString(file, "{\"index\":2,\"ti", StandardOpenOption.APPEND);

            HistoryFile saved = HistoryFile.read(file);

            assertThat(saved.operations()).extracting(Operation::outcome).containsExactly(Outcome.UNKNOWN, Outcome.OK);
            assertThat(TextReport.verdicts(
                            CheckerRunner.recheck(file, saved, WorkloadCatalog.create("register", 1, false))))
                    .contains("did not finish", "BOUNDS NOT JUDGED", "verdict: " + verdict);
        }
    }
}
