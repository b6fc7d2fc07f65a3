package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.network.SlowLinkInjector.Shape;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.run.MachineRequirements;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three hosts without servers. The peer port of the second one answers each line with its length. */
@Tag("full")
final class SlowLinksTest {
    private static final String LINE_COUNTER = """
            $port = IO::Socket::INET->new(LocalPort => 2380, Listen => 5) or die;
            syswrite STDOUT, "ready\\n";
            while ($peer = $port->accept) { next if fork; print $peer length() - 1, "\\n" while <$peer>; exit }
            """;

    private RunResources run;
    private NamespaceNetwork network;
    private SlowLinkInjector links;
    private PeerTraffic traffic;

    @BeforeAll
    static void requireSlowLinks() {
        MachineRequirements.require(MachineCapability.HOSTS, MachineCapability.SLOW_LINKS);
    }

    @BeforeEach
    void buildHosts() throws IOException {
        run = RunResources.claim();
        network = new NamespaceNetwork(run, 3);
        network.up();
        links = new SlowLinkInjector(run, 3);
        traffic = new PeerTraffic(run, 3);
        Process server = Shell.process(
                        List.of("nsenter", run.inside("n2"), "perl", "-MIO::Socket::INET", "-e", LINE_COUNTER))
                .start();
        assertThat(server.inputReader().readLine()).isEqualTo("ready");
    }

    @AfterEach
    void removeHosts() throws IOException {
        run.remove();
    }

    @Test
    void farLink_delaysNeitherClientsNorOtherLinks() {
        Shape far = Shape.far(Duration.ofMillis(150));
        links.shape(1, 2, far);
        assertThat(links.verify(2, 1, far).messages()).isEmpty();

        Shape endless = Shape.far(Duration.ofHours(1));
        links.shape(1, 2, endless);
        assertThat(links.verify(1, 3, endless).describe()).contains("takes only");
        assertThat(Shell.attempt("ping", "-nc1", run.address(1)).ok()).isTrue();
        assertThat(links.restore().messages()).isEmpty();
        assertThat(links.verify(1, 2, endless).describe()).contains("takes only");
    }

    @Test
    void farLink_thatIsCut_carriesNothing() {
        List<PartitionableNetwork.Link> cut = List.of(new PartitionableNetwork.Link(1, 2));
        links.shape(1, 2, Shape.far(Duration.ofMillis(300)));
        network.cut(cut);

        assertThat(network.notCut(cut)).isEmpty();
        assertThat(traffic.bytesSent(1, 2)).isZero();
    }

    @Test
    void thinLink_limitsTheRate_andItsBytesAreCounted() {
        links.shape(1, 2, new Shape(Duration.ofMillis(20), 8_000_000));
        long began = System.nanoTime();

        assertThat(send(1_000_000)).isEqualTo("1000000");
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofSeconds(1));
        assertThat(traffic.bytesSent(1, 2)).isBetween(1_000_000L, 1_900_000L);
        assertThat(traffic.bytesSent(2, 1)).isBetween(1L, 100_000L);
        assertThat(traffic.bytesSent(1, 3)).isZero();
    }

    @Test
    void droppedConnection_isSilent_whileNewOnesWork() throws Exception {
        Process old = Shell.process(List.of(connected("echo open; read; echo old >&3; head -1 <&3")))
                .start();
        assertThat(old.inputReader().readLine()).isEqualTo("open");
        assertThat(traffic.connections(1, 3)).isEmpty();
        traffic.drop(traffic.connections(1, 2).get(0));
        old.getOutputStream().close();

        assertThat(Wait.until(Duration.ofSeconds(30), 50, () -> traffic.droppedPackets() > 0))
                .isTrue();
        assertThat(send(5)).isEqualTo("5");
        assertThat(old.isAlive()).isTrue();
        assertThat(traffic.restore().messages()).isEmpty();
        assertThat(old.inputReader().readLine()).isEqualTo("3");
        assertThat(traffic.restore().describe()).isEqualTo("the dropped connection carried no packet");
    }

    private String send(int bytes) {
        return Shell.run(connected("head -c " + bytes + " /dev/zero >&3; echo >&3; head -1 <&3"));
    }

    /** Returns a command for the first host, whose descriptor 3 is connected to the second host. */
    private String[] connected(String script) {
        return new String[] {
            "nsenter", run.inside("n1"), "bash", "-c", "exec 3<>/dev/tcp/" + run.address(2) + "/2380; " + script
        };
    }
}
