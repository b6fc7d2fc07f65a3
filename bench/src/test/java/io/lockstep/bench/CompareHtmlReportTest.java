package io.lockstep.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.harness.process.HeadlessBrowser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class CompareHtmlReportTest {
    private static final LoadResult ANSWERED = new LoadResult(
            "put",
            4,
            0,
            1,
            1,
            900,
            900,
            new LoadResult.Latency(900, 800, 2_000, 4_000, 9_000, 12_000),
            Map.of(),
            null,
            1);
    private static final LoadResult FAILED = new LoadResult(
            "put",
            4,
            0,
            1,
            1,
            0,
            0,
            new LoadResult.Latency(0, 0, 0, 0, 0, 0),
            Map.of("UNAVAILABLE", 70L),
            "UNAVAILABLE",
            1);

    @Test
    void peer_thatAnsweredNothing_hasNoRatioAndNoLatency() {
        assertThat(page(FAILED))
                .doesNotContain("<td>0.00</td>")
                .contains("70 calls to etcd failed", "\"label\":\"etcd\",\"points\":[]");
        assertThat(page(ANSWERED)).contains("<td>1.00</td>", "still cold").doesNotContain("etcd failed");
    }

    @Test
    void page_inABrowser_drawsItsCharts(@TempDir Path folder) throws Exception {
        HeadlessBrowser browser = HeadlessBrowser.find().orElseGet(() -> abort("no chromium on the PATH"));
        assertThat(browser.drawnCharts(Files.writeString(folder.resolve("page.html"), page(FAILED))))
                .containsExactly("Throughput and latency", "Latency, 4 clients");
    }

    private static String page(LoadResult peer) {
        List<Comparison.Pair> pairs = List.of(new Comparison.Pair(run("lockstep", ANSWERED), run("etcd", peer)));
        return CompareHtmlReport.of(MachineInfo.now(), List.of("still cold"), pairs, null);
    }

    private static Comparison.Run run(String system, LoadResult load) {
        return new Comparison.Run(system, List.of(new Comparison.Measured(load, 1, 1, 1, 1, 0)));
    }
}
