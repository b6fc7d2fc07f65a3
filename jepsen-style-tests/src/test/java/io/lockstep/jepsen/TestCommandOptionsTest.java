package io.lockstep.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

@Tag("full")
final class TestCommandOptionsTest {
    @Test
    void help_explainsEveryWorkload() {
        assertThat(explainedBy("--workload")).containsExactlyInAnyOrderElementsOf(WorkloadCatalog.NAMES);
    }

    @Test
    void help_explainsEveryGroupOfFaults() {
        assertThat(explainedBy("--nemesis"))
                .containsExactlyInAnyOrderElementsOf(FaultKind.Group.ofServers().stream()
                        .map(FaultKind.Group::label)
                        .toList());
    }

    /** Returns the names before the colon in each line of an option's help, except its first line. */
    private static List<String> explainedBy(String option) {
        return Arrays.stream(CommandSpec.forAnnotatedObject(new TestCommandOptions())
                        .findOption(option)
                        .description())
                .skip(1)
                .flatMap(line ->
                        Arrays.stream(line.substring(0, line.indexOf(':')).split(", ")))
                .toList();
    }
}
