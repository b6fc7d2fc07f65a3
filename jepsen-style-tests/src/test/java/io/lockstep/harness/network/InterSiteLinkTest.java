package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.process.RunResources;
import io.lockstep.jepsen.run.MachineRequirements;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts of two networks, without servers. */
@Tag("full")
final class InterSiteLinkTest {
    @Test
    void cable_cutSlowedDownAndHealed_isSeenByItsHosts() throws IOException {
        MachineRequirements.require(MachineCapability.HOSTS, MachineCapability.LINKS);
        RunResources near = RunResources.claim();
        RunResources far = RunResources.claim();
        try {
            new NamespaceNetwork(near, 2).up();
            new NamespaceNetwork(far, 1).up();
            InterSiteLink siteLink = InterSiteLink.between(near, 2, far, 1);
            assertThat(siteLink.restore().messages()).isEmpty();
            assertThat(siteLink.slowDown().messages()).isEmpty();
            assertThat(siteLink.cut().messages()).isEmpty();
            assertThat(siteLink.restore().messages()).isEmpty();
        } finally {
            near.remove();
            far.remove();
        }
    }
}
