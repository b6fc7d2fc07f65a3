package io.lockstep.node.state.apply;

import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.datadir.directory.ReplicatedStateMachine;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases before 0.4.0 read up to format 4, and would take a log in segments for a missing one. */
class StateFormatFileTest {
    @TempDir
    Path directory;

    @Test
    void format_afterTheLogWasConverted_excludesOldReleases_whateverLevelIsReplayed() {
        try (StateHarness node = new StateHarness(directory)) {
            ReplicatedStateMachine state = new ReplicatedStateMachine(node.state, () -> true);
            state.excludeOldReleases();
            node.run(3, put("a", "1"));
            assertThat(node.state.level().inUse()).isEqualTo(3);
            assertThat(directory.resolve("FORMAT")).hasContent("lockstep-state 5");

            node.run(6, put("a", "1"));
            state.excludeOldReleases();
            assertThat(directory.resolve("FORMAT")).hasContent("lockstep-state 7");
        }
    }
}
