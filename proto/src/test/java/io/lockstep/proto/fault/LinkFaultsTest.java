package io.lockstep.proto.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LinkFaultsTest {
    private static final LinkFaults FIVE = LinkFaults.none(5);
    private static final Duration DELAY = Duration.ofMillis(200);

    @Test
    void cut_twoOfFive_theyReachEachOtherAndTheRestIsTheMajority() {
        LinkFaults faults = FIVE.cut(Set.of(3, 4));

        assertThat(faults.cutFrom(4)).containsExactly(0, 1, 2);
        assertThat(faults.majority(node -> true)).containsExactly(0, 1, 2);
        assertThat(faults.majority(node -> node != 0)).isEmpty();
        assertThat(faults).isEqualTo(LinkFaults.partition(5, List.of(Set.of(0, 1, 2), Set.of(3, 4))));
    }

    @Test
    void faults_oneAfterAnother_addUp() {
        LinkFaults faults = FIVE.cut(Set.of(3))
                .cut(Set.of(4))
                .slow(Set.of(0), Duration.ofSeconds(1))
                .slow(Set.of(0), DELAY);

        assertThat(faults.cutFrom(0)).containsExactly(3, 4);
        assertThat(faults.slowTo(0)).containsExactly(1, 2);
        assertThat(faults.delay(2, 0)).isEqualTo(DELAY);
        assertThat(faults.cuttingDelaysAbove(DELAY)).isEqualTo(faults);
        assertThat(faults.cuttingDelaysAbove(Duration.ZERO)).isEqualTo(faults.cut(Set.of(0)));
    }

    @Test
    void fault_thatCanHaveNoEffect_isRefused() {
        assertThatThrownBy(() -> FIVE.cut(Set.of())).hasMessageContaining("none is named");
        assertThatThrownBy(() -> FIVE.cut(Set.of(0, 1, 2, 3, 4))).hasMessageContaining("all 5 are named");
        assertThatThrownBy(() -> LinkFaults.none(1).cut(Set.of(0))).hasMessageContaining("one node");
        assertThatThrownBy(() -> FIVE.slow(Set.of(0), Duration.ZERO)).hasMessageContaining("from 1ms to 10s");
    }

    @Test
    void file_isReadAsWritten_andRefusedIfDamaged(@TempDir Path folder) throws IOException {
        LinkFaultFiles files = new LinkFaultFiles(folder, 5);
        LinkFaults faults = FIVE.cut(Set.of(4)).slow(Set.of(1), LinkFaults.MAX_DELAY);
        files.write(faults);
        assertThat(files.read()).isEqualTo(faults);

        for (String line : List.of("node1 node1 cut", "node1 node6 cut", "node1 node2 0ns", "node1 no")) {
            Files.writeString(folder.resolve("faults"), line);
            assertThatThrownBy(files::read).hasMessageContaining("faults is damaged");
        }

        files.write(FIVE);
        assertThat(folder).isEmptyDirectory();
    }
}
