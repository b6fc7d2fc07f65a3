package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.Capability;
import io.lockstep.harness.process.RunFolder;
import io.lockstep.jepsen.run.Machine;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts of two networks, without servers. */
@Tag("full")
final class CableTest {
    @Test
    void cable_cutSlowedDownAndMended_isSeenByItsHosts() throws IOException {
        Machine.require(Capability.HOSTS, Capability.LINKS);
        RunFolder near = RunFolder.claim();
        RunFolder far = RunFolder.claim();
        try {
            new Network(near, 2).up();
            new Network(far, 1).up();
            Cable cable = Cable.between(near, 2, far, 1);
            assertThat(cable.mend()).isEmpty();
            assertThat(cable.slowDown()).isEmpty();
            assertThat(cable.cut()).isEmpty();
            assertThat(cable.mend()).isEmpty();
        } finally {
            near.remove();
            far.remove();
        }
    }
}
