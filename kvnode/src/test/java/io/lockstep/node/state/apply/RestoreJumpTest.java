package io.lockstep.node.state.apply;

import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.state.apply.StateRestorer.Cause;
import io.lockstep.node.state.apply.StateRestorer.Changes;
import io.lockstep.node.state.apply.StateRestorer.Jump;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.history.RevisionAtRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored state reuses no revision, and keeps its history. */
class RestoreJumpTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long START = 3_278_440_000_000L;
    private static final int BEFORE_GAPS = FeatureLevel.GAPS - 1;

    @TempDir
    Path temp;

    /** Restores a backup in which "a" was put at the revisions 2 and 3, a minute and half a minute ago. */
    private StateHarness restored(int level, long skipped, Jump jump, Cause cause) throws IOException {
        try (StateHarness original = new StateHarness(temp.resolve("original"))) {
            original.timeMillis = NOW - 60_000;
            original.run(level, put("a", "1"));
            original.timeMillis = NOW - 30_000;
            original.run(level, put("a", "2"));
            original.state.checkpoint(temp.resolve("backup"));
        }
        StateRestorer.make(
                temp.resolve("restored"),
                database -> {
                    try (Stream<Path> files = Files.list(temp.resolve("backup"))) {
                        for (Path file : files.toList()) {
                            Files.copy(file, database.resolve(file.getFileName()));
                        }
                    }
                },
                new Changes(StateHarness.CLUSTER, StateHarness.founders(), skipped, jump, List.of(), cause));
        StateHarness restored = new StateHarness(temp.resolve("restored"));
        restored.timeMillis = NOW;
        return restored;
    }

    private StateHarness restored() throws IOException {
        return restored(BEFORE_GAPS, 0, Jump.BY_LEADER, Cause.RESTORED);
    }

    @Test
    void firstEntry_jumpsBeforeItsCommand_andOnlyTheGapIsCompacted() throws IOException {
        try (StateHarness restored = restored()) {
            assertThat(restored.run(put("a", "3")).revision()).isEqualTo(START + 1);
            assertThat(restored.changes.get(0)).isEqualTo(new AppliedChanges(3, START, List.of()));
            assertThat(restored.state.level().inUse()).isEqualTo(FeatureLevel.SHORT_JUMPS);
        }
        try (StateHarness restarted = new StateHarness(temp.resolve("restored"))) {
            Transcript steps = new Transcript(restarted);
            assertThat(steps.run("put a 4")).isEqualTo("rev " + (START + 2));
            assertThat(steps.run("get a rev=2")).contains("a=1");
            assertThat(steps.run("get a rev=3")).contains("a=2");
            assertThat(steps.run("get a rev=" + START)).contains("a=2");
            for (long skipped : List.of(4L, START - 1)) {
                assertThat(steps.run("get a rev=" + skipped)).isEqualTo("error: COMPACTED");
                assertThat(steps.run("txn\n  then put a 9\n  then get a rev=" + skipped))
                        .isEqualTo("error: COMPACTED");
            }
            steps.run("compact 3");
            assertThat(steps.run("get a rev=4")).isEqualTo("error: COMPACTED");
            steps.run("compact " + START);
            assertThat(steps.run("get a rev=3")).isEqualTo("error: COMPACTED");
            assertThat(steps.run("get a rev=" + START)).contains("a=2");
        }
    }

    @Test
    void compaction_withinTheGap_discardsTheHistoryBeforeIt() throws IOException {
        try (StateHarness restored = restored()) {
            Transcript steps = new Transcript(restored);
            steps.run("put a 3");

            assertThat(steps.run("compact " + (START + 1 - 1_000))).doesNotContain("error");

            assertThat(steps.run("get a rev=3")).isEqualTo("error: COMPACTED");
            assertThat(steps.run("get a rev=" + START)).contains("a=2");
            assertThat(steps.run("compact " + (START - 1))).isEqualTo("error: COMPACTED");
        }
    }

    /** Members of 0.9.0 execute the same log. */
    @Test
    void compaction_withinAGapAtLevel7_isRejected() throws IOException {
        try (StateHarness recovered = restored(FeatureLevel.GAPS, 100, Jump.KEEPS_HISTORY, Cause.FORCED)) {
            assertThat(new Transcript(recovered).run("compact 50")).isEqualTo("error: COMPACTED");
            assertThat(new Transcript(recovered).run("get a rev=2")).contains("a=1");
        }
    }

    @Test
    void time_beforeOrAfterTheGap_findsItsRevision() throws IOException {
        try (StateHarness restored = restored()) {
            restored.run(StateHarness.delete("absent"));
            restored.timeMillis = NOW + 30_000;
            restored.run(put("a", "3"));
        }
        try (StateHarness restarted = new StateHarness(temp.resolve("restored"));
                ReadView view = restarted.state.acquireView()) {
            assertThat(Stream.of(-45_000, -15_000, 15_000, 45_000)
                            .map(millis -> RevisionAtRequest.newBuilder()
                                    .setTimeMillis(NOW + millis)
                                    .setNowMillis(NOW + 60_000)
                                    .build())
                            .map(request -> view.revisionAt(request, () -> {}).getRevision()))
                    .containsExactly(2L, 3L, START, START + 1);
        }
    }

    @Test
    void jump_archiveKnowsOfRevisionsAheadOfTheClock_endsAboveThem() throws IOException {
        try (StateHarness restored = restored(BEFORE_GAPS, 2 * START, Jump.BY_LEADER, Cause.RESTORED)) {
            assertThat(restored.run(put("a", "3")).revision()).isGreaterThan(2 * START + 3);
        }
    }

    @Test
    void recovery_atTheNewestLevel_keepsTheHistory() throws IOException {
        try (StateHarness recovered = restored(FeatureLevel.GAPS, 100, Jump.KEEPS_HISTORY, Cause.FORCED)) {
            assertThat(new Transcript(recovered).run("get a rev=2")).startsWith("rev 103,");
            assertThat(new Transcript(recovered).run("get a rev=4")).isEqualTo("error: COMPACTED");
        }
    }

    /** An older release, which may still open this state, knows no gaps. */
    @Test
    void recovery_atALowerLevel_compactsAndKeepsTheLevel() throws IOException {
        try (StateHarness recovered = restored(BEFORE_GAPS, 100, Jump.KEEPS_HISTORY, Cause.FORCED)) {
            assertThat(new Transcript(recovered).run("get a rev=3")).isEqualTo("error: COMPACTED");
            assertThat(recovered.state.level().inUse()).isEqualTo(BEFORE_GAPS);
        }
    }
}
