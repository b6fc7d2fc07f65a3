package io.lockstep.jepsen.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.harness.cluster.RequestedCompaction;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.history.KeyVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class ParticipantHistoryTest {
    private static final CheckerTolerances LEEWAY = TestTolerances.of(
            List.of(new RequestedCompaction(3, 7)), false, 0.25, List.of(new CheckerTolerances.FaultInterval(1, 2)));
    private static final EventLog.Change PUT =
            new EventLog.Change(2, "w/a \"\u00e9", new KeyVersion("w/a \"\u00e9", "v\n", 2, 2, 1));
    private static final EventLog.Change DELETION = new EventLog.Change(4, PUT.key(), null);
    private static final EventLog LOG = new EventLog(List.of(PUT, DELETION), 4);

    @TempDir
    Path folder;

    private static ParticipantHistory watches(WatchMessage... messages) {
        WatchRecord record = new WatchRecord("w", WatchSpec.allBelow("w/"), 5, List.of(messages));
        return new ParticipantHistory(ParticipantHistory.Kind.WATCHES, List.of(record), List.of(), List.of());
    }

    private static ParticipantHistory all() {
        ParticipantHistory watches = watches(
                new WatchMessage.Created(1, 1, 2),
                new WatchMessage.Events(2, 5, List.of(new WatchMessage.ReceivedEvent(PUT, null))),
                new WatchMessage.Progress(3),
                new WatchMessage.Broken("gone"),
                new WatchMessage.Created(2, 4, 4),
                new WatchMessage.Events(4, 9, List.of(new WatchMessage.ReceivedEvent(DELETION, PUT.after()))));
        LeaseLifetime lifetime =
                new LeaseLifetime(7, List.of("l/1"), true, List.of(new LeaseLifetime.Renewal(1, 2, 3)), null);
        LockHold hold = new LockHold("l/lock", 5, 1, 2, 3, List.of(new LockHold.Write("5.0", LockHold.Outcome.DONE)));
        return new ParticipantHistory(
                ParticipantHistory.Kind.WATCHES, watches.watches(), List.of(lifetime), List.of(hold));
    }

    @Test
    void file_judgedAgain_getsTheSameVerdict() throws IOException {
        Path file = folder.resolve("participants.json.gz");
        ParticipantHistory missing = watches(
                new WatchMessage.Created(1, 1, 2),
                new WatchMessage.Events(2, 5, List.of(new WatchMessage.ReceivedEvent(PUT, null))));
        for (ParticipantHistory seen : List.of(
                all(),
                missing,
                watches(new WatchMessage.Created(1, 1, 4), new WatchMessage.Canceled(3, "compacted")))) {
            ParticipantHistory.write(file, List.of(seen), LEEWAY);
            assertThat(ParticipantHistory.checkFile(file, LOG)).isEqualTo(seen.check(LOG, LEEWAY));
        }
        assertThat(all().check(LOG, LEEWAY))
                .allMatch(result -> result.problems().isEmpty());
        assertThat(missing.check(LOG, LEEWAY))
                .noneMatch(result -> result.problems().isEmpty());
    }

    @Test
    void file_withAnotherContent_isRefused() throws IOException {
        Path file = Files.writeString(folder.resolve("participants.json.gz"), "[1]");
        assertThatThrownBy(() -> ParticipantHistory.checkFile(file, LOG)).isInstanceOf(IOException.class);
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write("[1]".getBytes(StandardCharsets.UTF_8));
        }
        assertThatThrownBy(() -> ParticipantHistory.checkFile(file, LOG))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("does not hold what participants saw");
    }
}
