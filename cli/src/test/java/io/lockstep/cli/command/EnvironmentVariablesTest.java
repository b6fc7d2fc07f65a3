package io.lockstep.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class EnvironmentVariablesTest {
    @Test
    void variablesOfCommands_seenByANode_causeNoWarning() {
        Map<String, String> environment =
                EnvironmentVariables.KNOWN.stream().collect(Collectors.toMap(name -> "LOCKSTEP_" + name, name -> "1"));

        assertThat(SettingSources.of(List.of(), environment, Settings.names()).warnings())
                .isEmpty();
    }
}
