package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.server.LockstepServer;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Real processes under partitions and kills, in every build. Relays need no root and no other program, so this test is
 * never skipped on Linux.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(600)
final class ShortFaultRunTest {
    private static final List<FaultKind> FAULTS = List.of(FaultKind.PARTITION_LEADER, FaultKind.KILL_LEADER);

    @Test
    void transactions_whileLeadersAreCutOffAndKilled_areStrictlySerializable() throws IOException {
        TestOptions options = new TestOptions(
                "append",
                FAULTS,
                Duration.ofSeconds(20),
                116,
                3,
                100,
                ClientLibrary.STUBS,
                LockstepServer.onClassPath(List.of()),
                false,
                Path.of("target", "jepsen"),
                true);

        RunResult runResult = TestRun.run(options, System.out::println);

        String report = TextReport.of(runResult);
        System.out.println(report);
        assertThat(runResult.verdict()).as(report).isEqualTo(Verdict.VALID);
        assertThat(runResult.faults())
                .allMatch(FaultRecord::effective)
                .extracting(FaultRecord::kind)
                .containsAll(FAULTS);
        assertThat(report).containsSubsequence("MAJORITY SIDE", "CUT-OFF SIDE", "REDUCED");
        assertThat(options.command()).endsWith(" --relays");
    }
}
