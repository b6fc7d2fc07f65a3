package io.lockstep.console.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.console.fault.FaultInjector.Action;
import io.lockstep.proto.fault.LinkFaults;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalFaultInjectorTest {
    @Test
    void faultOfLinks_isShownAtTheMinority() {
        LinkFaults links = LinkFaults.none(5).cut(Set.of(4)).slow(Set.of(3), Duration.ofMillis(200));

        assertThat(IntStream.range(0, 5).mapToObj(node -> Action.ofLinks(links, node)))
                .containsExactly(null, null, null, Action.SLOW, Action.CUT);
    }

    @Test
    void buttons_ofANodeOfKvUp_areThoseOfTheTourAndRunItsCommands(@TempDir Path folder) throws IOException {
        new LocalClusterFile("token", List.of(1000, 1010, 1020)).write(folder);
        LocalFaultInjector faults = new LocalFaultInjector(
                new LocalSite(folder, LocalSite.FIRST),
                new Console(InputStream.nullInputStream(), System.out, System.err, Map.of(), folder, false));

        assertThat(faults.ofMember("127.0.0.1:1010"))
                .isEqualTo(new FaultInjector.Buttons(List.of(Action.values()), Action.KILL));
        assertThat(faults.ofMember("127.0.0.1:1030")).isEqualTo(FaultInjector.Buttons.NONE);
        for (Action action : List.of(Action.CUT, Action.SLOW)) {
            assertThatThrownBy(() -> faults.applyToMember(action, "127.0.0.1:1010"))
                    .hasMessageStartingWith("no node runs, so nothing was cut");
        }
    }
}
