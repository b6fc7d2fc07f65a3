package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.network.PeerPortFirewall.Policy;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.jepsen.run.MachineRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two hosts without servers. Their peer ports only accept connections. */
@Tag("full")
final class DialFaultsTest {
    private static final String LISTENER = """
            $port = IO::Socket::INET->new(LocalPort => 2380, Listen => 5) or die;
            syswrite STDOUT, "ready\\n";
            1 while $port->accept;
            """;
    private static final String DIALLER = """
            print IO::Socket::INET->new(PeerAddr => $ARGV[0], PeerPort => 2380, Timeout => 1)
                ? "connected" : $!{ECONNREFUSED} ? "refused" : "timeout";
            """;

    private RunResources run;

    @BeforeAll
    static void requireHosts() {
        MachineRequirements.require(MachineCapability.HOSTS);
    }

    @BeforeEach
    void buildHosts() throws IOException {
        run = RunResources.claim();
        new NamespaceNetwork(run, 2).up();
        for (String host : List.of("n1", "n2")) {
            Process server = Shell.process(
                            List.of("nsenter", run.inside(host), "perl", "-MIO::Socket::INET", "-e", LISTENER))
                    .start();
            assertThat(server.inputReader().readLine()).isEqualTo("ready");
        }
    }

    @AfterEach
    void removeHosts() throws IOException {
        run.remove();
    }

    @ParameterizedTest
    @CsvSource({"DROP, timeout", "REJECT, refused"})
    void firewall_blocksOnlyConnectionsToItsNode(Policy policy, String outcome) {
        PeerPortFirewall firewall = new PeerPortFirewall(run);
        firewall.block(1, policy);

        assertThat(dial(2, 1)).isEqualTo(outcome);
        assertThat(dial(1, 2)).isEqualTo("connected");
        assertThat(firewall.open(1).messages()).isEmpty();
        assertThat(dial(2, 1)).isEqualTo("connected");
    }

    @Test
    void firewall_thatStoppedNoPacket_hadNoEffect() {
        PeerPortFirewall firewall = new PeerPortFirewall(run);
        firewall.block(1, Policy.DROP);

        assertThat(firewall.open(1).describe()).isEqualTo("no packet was sent to the peer port of n1");
    }

    @Test
    void wrongName_hasAnEffectOnlyOnceTheOtherNodeDialsItself() throws IOException {
        HostNames names = new HostNames(run, 2);
        names.misdirect(Map.of(1, 2));
        assertThat(hostsFile()).contains(run.address(2) + " n1.lockstep.test", run.address(2) + " n2.lockstep.test");

        dial(1, 2);
        assertThat(names.hasDialledItself(2)).isFalse();
        dial(2, 2);
        assertThat(names.hasDialledItself(2)).isTrue();

        names.correct();
        assertThat(hostsFile()).contains(run.address(1) + " n1.lockstep.test");
        names.misdirect(Map.of(1, 2));
        assertThat(names.hasDialledItself(2)).isFalse();
    }

    private List<String> hostsFile() throws IOException {
        return Files.readAllLines(run.path().resolve("hosts"));
    }

    private String dial(int from, int to) {
        return Shell.run(
                        "nsenter", run.inside("n" + from), "perl", "-MIO::Socket::INET", "-e", DIALLER, run.address(to))
                .strip();
    }
}
