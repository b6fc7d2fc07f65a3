package io.lockstep.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.process.HeadlessBrowser;
import io.lockstep.jepsen.run.MachineRequirements;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the lab briefly, and checks how a real browser renders the page. Takes about 40 s. */
@Tag("full")
@Timeout(300)
final class LabPageTest {
    private static final int SECONDS = 10;
    private static final int STOCK_OF_EACH = 20;
    private static final int CHARTS = 15;

    @TempDir
    Path folder;

    @Test
    void run_withHosts_keepsEveryPromiseAndDrawsAll() throws IOException, InterruptedException {
        MachineRequirements.require(MachineCapability.HOSTS, MachineCapability.LINKS);
        Path page = folder.resolve("lab.html");

        LabResults results = run(page, false);

        assertThat(results.circumstances().inProcess()).isFalse();
        check(results, page);
    }

    @Test
    void run_withoutHosts_saysSoAndDrawsAll() throws IOException, InterruptedException {
        Path page = folder.resolve("lab.html");

        LabResults results = run(page, true);

        assertThat(results.circumstances().inProcess()).isTrue();
        assertThat(Files.readString(page)).contains("ran in one process");
        check(results, page);
    }

    private static LabResults run(Path page, boolean inProcess) throws IOException, InterruptedException {
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        LabRunner.Options options =
                new LabRunner.Options(SECONDS, 5, page, inProcess, STOCK_OF_EACH, "kv lab --seconds " + SECONDS);
        try (ProgressDisplay progress = new ProgressDisplay(
                new PrintStream(told, true, StandardCharsets.UTF_8), false, Duration.ofSeconds(SECONDS))) {
            LabResults results = LabRunner.run(options, progress);
            System.out.println(told.toString(StandardCharsets.UTF_8));
            System.out.println(TerminalResultTable.of(results, false));
            return results;
        }
    }

    private static void check(LabResults results, Path page) throws IOException, InterruptedException {
        checkFigures(results);
        assertThat(RunVerdict.of(results).violations()).isEmpty();
        var browser = HeadlessBrowser.find();
        Assumptions.assumeTrue(browser.isPresent(), "no chromium on the PATH: the page was not opened");
        assertThat(browser.orElseThrow().drawnCharts(page)).hasSize(CHARTS);
    }

    private static void checkFigures(LabResults results) {
        assertThat(results.faults())
                .extracting(InjectedFault::kind)
                .containsExactly(InjectedFault.Kind.PARTITION, InjectedFault.Kind.SLOW, InjectedFault.Kind.CRASH);
        assertThat(results.proof().compared()).as("answers with a proven bound").isPositive();
        assertThat(results.proof().violations())
                .as("answers staler than proven")
                .isZero();
        for (LabResults.ReadFigures read : results.reads()) {
            assertThat(read.broken()).as("promises broken: " + read).isZero();
            assertThat(read.all().answered()).as("answered: " + read).isPositive();
        }
        assertThat(results.read(ConsistencyOrAckLevel.LINEARIZABLE).minority().answered())
                .as("linearizable reads answered in the minority")
                .isZero();
        assertThat(results.read(ConsistencyOrAckLevel.STALE).minority().failed())
                .as("stale reads that failed in the minority")
                .isZero();
        assertThat(results.write(ConsistencyOrAckLevel.QUORUM).lost())
                .as("quorum writes lost")
                .isZero();
        assertThat(results.write(ConsistencyOrAckLevel.ALL).lost())
                .as("writes on all members lost")
                .isZero();
        assertThat(results.shop().transactions().sold())
                .isEqualTo(results.shop().stock());
        assertThat(results.shop().transactions().oversold()).isZero();
    }
}
