package io.lockstep.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.Capability;
import io.lockstep.harness.process.Browser;
import io.lockstep.jepsen.run.Machine;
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
@Tag("cluster")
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
        Machine.require(Capability.HOSTS, Capability.LINKS);
        Path page = folder.resolve("lab.html");

        LabRun run = run(page, false);

        assertThat(run.circumstances().inProcess()).isFalse();
        check(run, page);
    }

    @Test
    void run_withoutHosts_saysSoAndDrawsAll() throws IOException, InterruptedException {
        Path page = folder.resolve("lab.html");

        LabRun run = run(page, true);

        assertThat(run.circumstances().inProcess()).isTrue();
        assertThat(Files.readString(page)).contains("ran in one process");
        check(run, page);
    }

    private static LabRun run(Path page, boolean inProcess) throws IOException, InterruptedException {
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        Lab.Options options =
                new Lab.Options(SECONDS, 5, page, inProcess, STOCK_OF_EACH, "kv lab --seconds " + SECONDS);
        try (Progress progress =
                new Progress(new PrintStream(told, true, StandardCharsets.UTF_8), false, Duration.ofSeconds(SECONDS))) {
            LabRun run = Lab.run(options, progress);
            System.out.println(told.toString(StandardCharsets.UTF_8));
            System.out.println(LabTable.of(run, false));
            return run;
        }
    }

    private static void check(LabRun run, Path page) throws IOException, InterruptedException {
        checkFigures(run);
        assertThat(Assessment.of(run).violations()).isEmpty();
        var browser = Browser.find();
        Assumptions.assumeTrue(browser.isPresent(), "no chromium on the PATH: the page was not opened");
        assertThat(browser.orElseThrow().drawnCharts(page)).hasSize(CHARTS);
    }

    private static void checkFigures(LabRun run) {
        assertThat(run.faults())
                .extracting(Incident::kind)
                .containsExactly(Incident.Kind.PARTITION, Incident.Kind.SLOW, Incident.Kind.CRASH);
        assertThat(run.proof().compared()).as("answers with a proven bound").isPositive();
        assertThat(run.proof().violations()).as("answers staler than proven").isZero();
        for (LabRun.ReadFigures read : run.reads()) {
            assertThat(read.broken()).as("promises broken: " + read).isZero();
            assertThat(read.all().answered()).as("answered: " + read).isPositive();
        }
        assertThat(run.read(Setting.LINEARIZABLE).minority().answered())
                .as("linearizable reads answered in the minority")
                .isZero();
        assertThat(run.read(Setting.STALE).minority().failed())
                .as("stale reads that failed in the minority")
                .isZero();
        assertThat(run.write(Setting.QUORUM).lost()).as("quorum writes lost").isZero();
        assertThat(run.write(Setting.ALL).lost())
                .as("writes on all members lost")
                .isZero();
        assertThat(run.shop().transactions().sold()).isEqualTo(run.shop().stock());
        assertThat(run.shop().transactions().oversold()).isZero();
    }
}
