package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.lockstep.harness.cluster.ProcessLifetime;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.history.Ack;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class HistoryFileTest {
    private static final KeyVersion VERSION = new KeyVersion("k \"\u00e9", "v\n", 2, 3, 2);

    private static final List<ConflictingVersion> RIVALS =
            List.of(new ConflictingVersion("k", -1, 2, "a", "v"), new ConflictingVersion("k", 3, 4, "b", null));

    private static final Map<Integer, List<ProcessLifetime>> LIVES = Map.of(
            1, List.of(new ProcessLifetime(5, 300), ProcessLifetime.since(400)), 2, List.of(ProcessLifetime.since(6)));

    @TempDir
    Path folder;

    private static List<Operation> everyKind() {
        List<Action> actions = List.of(
                new Action.Read("k", Consistency.LINEARIZABLE),
                new Action.Read("k", Consistency.STALE),
                new Action.Read("k", Consistency.BOUNDED),
                new Action.Read("k", Consistency.BOUNDED_HERE),
                new Action.Read("k", Consistency.SESSION),
                new Action.ReadSince("k", 7),
                new Action.ReadAt("k", 9),
                new Action.Scan("k/", Consistency.LINEARIZABLE),
                new Action.Scan("k/", Consistency.STALE),
                new Action.Write("k", "v"),
                new Action.Write("k", "v", Ack.ALL),
                new Action.Write("k", "v", Ack.ACCEPTED),
                new Action.CompareAndSet("k", "a\"b", "c"),
                new Action.CompareAndSet("k", null, "c"),
                new Action.Transact(
                        Map.of("k", Optional.of("a"), "l", Optional.empty()), Map.of("k", "b", "other", "d")),
                new Action.Delete("k"),
                new Action.Replace(Map.of("k", "v"), List.of("l"), true),
                new Action.Replace(Map.of(), List.of("k", "l"), false),
                new Action.Resolve("k", RIVALS, null),
                new Action.ListConflicts("k/"),
                new Action.AskLag("k/"));
        List<Operation> history = new ArrayList<>();
        for (Action action : actions) {
            for (Outcome outcome : Outcome.values()) {
                int index = history.size();
                boolean ok = outcome == Outcome.OK;
                history.add(new Operation(
                        index,
                        index % 4,
                        1 + index % 3,
                        action,
                        100L * index,
                        100L * index + 250,
                        outcome,
                        ok
                                ? new Response(
                                        5,
                                        index % 2 == 0,
                                        List.of(VERSION),
                                        index % 3 == 0 ? Response.UNPROVEN : index,
                                        new Response.Acknowledged(
                                                index % 4 != 0, index % 5 == 0 ? List.of(7L) : List.of()),
                                        index % 2 == 0 ? RIVALS : List.of())
                                : null,
                        ok ? null : "why"));
            }
        }
        return history;
    }

    @Test
    void history_writtenAndRead_isTheSame() throws IOException {
        Path file = folder.resolve("h.jsonl");
        FaultRecord fault = new FaultRecord(FaultKind.KILL_ONE, List.of(1), 150, 350, 0, true, "", "");
        HistoryFile.write(file, "mix", everyKind(), List.of(fault), LIVES);
        HistoryFile saved = HistoryFile.read(file);
        assertThat(saved.workload()).contains("mix");
        assertThat(saved.operations()).isEqualTo(everyKind());
        assertThat(saved.lives()).isEqualTo(LIVES);
        assertThat(saved.faults()).containsExactly(FaultKind.KILL_ONE);
    }

    @Test
    void history_thatStopsInTheMiddle_leavesOperationsUnknown() throws IOException {
        Path file = folder.resolve("h.jsonl");
        HistoryFile.write(file, "mix", everyKind().subList(0, 1), List.of(), Map.of());
        Files.write(file, Files.readAllLines(file).subList(0, 2));
        assertThat(HistoryFile.read(file).operations())
                .singleElement()
                .matches(each -> each.outcome() == Outcome.UNKNOWN);
    }

    @Test
    void history_withALineThatIsNone_saysWhich() throws IOException {
        Path file = Files.writeString(folder.resolve("h.jsonl"), "{}\nno history\n");
        assertThatThrownBy(() -> HistoryFile.read(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("line 2 of");
    }

    @Test
    void log_writtenAndRead_isTheSame() throws IOException {
        EventLog log =
                new EventLog(List.of(new EventLog.Change(2, "k", VERSION), new EventLog.Change(3, "k", null)), 3);
        Path file = folder.resolve("log.jsonl");
        HistoryFile.writeLog(file, log);
        assertThat(EventLog.difference(log, HistoryFile.readLog(file))).isEmpty();
    }

    @Test
    void history_anyFieldIsMissingOrNull_isReadOrNamesTheFieldAndItsLine() throws IOException {
        for (Operation operation : everyKind()) {
            List<JsonObject> lines = List.of(OperationJson.invocation(operation), OperationJson.end(operation));
            for (int line = 0; line < lines.size(); line++) {
                JsonObject json = lines.get(line);
                for (String field : List.copyOf(json.keySet())) {
                    JsonElement value = json.remove(field);
                    assertReadOrBlames(lines.subList(0, line + 1), field);
                    json.add(field, JsonNull.INSTANCE);
                    assertReadOrBlames(lines.subList(0, line + 1), field);
                    json.add(field, value);
                }
            }
        }
    }

    private void assertReadOrBlames(List<JsonObject> lines, String field) throws IOException {
        Path file = folder.resolve("h.jsonl");
        Files.deleteIfExists(file);
        Files.write(file, lines.stream().map(JsonObject::toString).toList());
        try {
            assertThat(HistoryFile.read(file).operations()).hasSize(1);
        } catch (IOException refused) {
            assertThat(refused).hasMessageContainingAll("line " + lines.size() + " of", '"' + field + "\" is ");
        }
    }

    @Test
    void filesNextToTheHistory_handwritten_sayWhatIsWrong() throws IOException {
        Path log = Files.writeString(folder.resolve("log.jsonl"), "{\"revision\":2}");
        Path empty = Files.createFile(folder.resolve("promotions.json"));

        assertThatThrownBy(() -> HistoryFile.readLog(log)).hasMessageContainingAll("line 1 of", "\"after\" is missing");
        assertThatThrownBy(() -> HistoryFile.readPromotions(empty)).hasMessageContaining("is damaged");
    }
}
