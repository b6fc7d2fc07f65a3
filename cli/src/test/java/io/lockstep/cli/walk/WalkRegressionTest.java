package io.lockstep.cli.walk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Short walks through the steps that have found faults. */
@Tag("full")
@Timeout(1200)
final class WalkRegressionTest {
    private static final String STORIES = """
            standby: cut-network a, set-back a, mend-network a, obey b;
            standby: wipe a, obey b;
            standby+users+lease: cut-network a, detach b;
            standby+users+lease: switch b, restore a;
            shared: cut a, set-back b, heal a;
            shared: restore a, heal a;
            shared: expel a, set-back b, merge b;
            shared: force a, set-back a, force a;
            both: switch c, switch a, fail-over c, merge c;
            both: switch c, switch a, fail-over c, rejoin a;
            both: switch c, copy c;
            both+users+archive: undo a, switch c, undo-from-archive c, recover-from-archive c, heal c;
            both+users+archive: recover-from-archive c, set-back a, undo-from-archive a, recover-from-archive b;
            standby+archive: clock-ahead a, undo a, clock-behind a, undo-from-archive a, recover-from-archive a;
            shared+archive: fork-archive a, reinstall b, clock-behind b, recover-from-archive b;
            cluster: force b, crash a;
            cluster: compact a, isolate b, crash b, start b;
            cluster: isolate a, restore a, wipe c;
            cluster: set-back a, recover-pair c;
            cluster: recover-pair c, recover-pair b
            """;

    @TempDir
    Path temp;

    @Test
    void walks_withFixedSteps_violateNoOracle() throws Exception {
        Walks walks = new Walks(temp, new Report(temp.resolve("report")), Duration.ofHours(1));
        walks.add(STORIES);

        assertThat(walks.run(3)).isEmpty();
    }
}
