package io.lockstep.bench.sharing;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.harness.process.Pacer;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Measures how long a put takes to reach the other site, while each site writes its own keys at a fixed rate. */
public record ReplicationLagMeasurement(SharedPrefixLink link) {
    private static final int PROBES_PER_SECOND = 50;

    /** Shares the prefix and runs the load at both sites. */
    public TextTable measure(LoadSpec load) throws IOException, InterruptedException {
        link.share();
        int count = load.seconds() * PROBES_PER_SECOND;
        try (LagProbes ofA = probes(link.a(), link.b(), "from-a/", count);
                LagProbes ofB = probes(link.b(), link.a(), "from-b/", count)) {
            LoadGenerator.Work probing = () -> Pacer.run(PROBES_PER_SECOND, count, (number, dueNanos) -> {
                ofA.send((int) number);
                ofB.send((int) number);
            });
            List<LoadResult> puts =
                    link.runDuring(load.below(link.prefix() + "a/"), load.below(link.prefix() + "b/"), probing);
            TextTable table =
                    new TextTable("lag", "puts a second", "p99 of puts, ms", "p50 ms", "p99 ms", "longest ms");
            row(table, "from a to b", puts.get(0), ofA.awaitLags());
            row(table, "from b to a", puts.get(1), ofB.awaitLags());
            return table;
        }
    }

    private LagProbes probes(SiteUnderLoad from, SiteUnderLoad to, String name, int count) {
        String prefix = link.prefix() + name;
        return new LagProbes(
                from.client().keys().withPrefix(prefix), to.client().keys().withPrefix(prefix), count);
    }

    private static void row(TextTable table, String direction, LoadResult puts, Histogram lagNanos) {
        table.row(
                direction,
                Math.round(puts.perSecond()),
                millis(puts.latencyMicros().p99() * 1_000),
                millis((double) lagNanos.getValueAtPercentile(50)),
                millis((double) lagNanos.getValueAtPercentile(99)),
                millis((double) lagNanos.getMaxValue()));
    }

    private static String millis(double nanos) {
        return figure("%,.1f", nanos / 1e6);
    }
}
