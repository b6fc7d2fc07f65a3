package io.lockstep.lab;

import io.lockstep.lab.LabResults.ReadFigures;
import io.lockstep.lab.LabResults.WriteFigures;
import java.util.ArrayList;
import java.util.List;

/** Renders the figures of a run for the terminal. */
final class TerminalResultTable {
    private static final String BOLD = "\u001b[1m";
    private static final String PLAIN = "\u001b[0m";

    private final boolean colour;
    private final List<String> lines = new ArrayList<>();

    private TerminalResultTable(boolean colour) {
        this.colour = colour;
    }

    /** Returns the table, without a final line break. */
    static String of(LabResults results, boolean colour) {
        return new TerminalResultTable(colour).write(results);
    }

    private String write(LabResults results) {
        String reads = "%-16s %16s %7s %15s %9s %9s %10s %10s %7s";
        head(String.format(
                reads, "READS", "ANSWERED", "", "IN MINORITY", "MEDIAN", "P99", "TRUE <=", "PROVEN <=", "BROKEN"));
        for (ReadFigures each : results.reads()) {
            lines.add(String.format(
                    reads,
                    each.level().label(),
                    ChartCaptions.of(each.all()),
                    NumberFormatter.percent(each.all()),
                    ChartCaptions.of(each.minority()),
                    NumberFormatter.millis(each.healthy().medianMillis()),
                    NumberFormatter.millis(each.healthy().p99Millis()),
                    NumberFormatter.millis(each.maxTrueMillis()),
                    NumberFormatter.millis(each.maxProvenMillis()),
                    NumberFormatter.count(each.broken())));
        }
        String writes = "%-16s %16s %7s %15s %9s %9s %10s %18s";
        lines.add("");
        head(String.format(
                writes, "WRITES", "ACKNOWLEDGED", "", "IN MINORITY", "MEDIAN", "P99", "LOST", "NAMED A MISSING"));
        for (WriteFigures each : results.writes()) {
            lines.add(String.format(
                    writes,
                    each.level().label(),
                    ChartCaptions.of(each.all()),
                    NumberFormatter.percent(each.all()),
                    ChartCaptions.of(each.minority()),
                    NumberFormatter.millis(each.healthy().medianMillis()),
                    NumberFormatter.millis(each.healthy().p99Millis()),
                    NumberFormatter.count(each.lost()),
                    NumberFormatter.count(each.namedMissing())));
        }
        lines.add("");
        ChartCaptions captions = new ChartCaptions(results);
        lines.add("staleness: " + captions.proof());
        captions.standstill().ifPresent(pauses -> lines.add("elections: " + pauses));
        if (results.hasShop()) {
            lines.add("shop: " + captions.shop());
        }
        RunVerdict verdict = RunVerdict.of(results);
        verdict.doubts().forEach(doubt -> lines.add("warning: " + doubt));
        verdict.violations().forEach(violation -> lines.add("BROKEN GUARANTEE: " + violation));
        verdict.gaps().forEach(gap -> lines.add("not measured: " + gap));
        return String.join(System.lineSeparator(), lines);
    }

    private void head(String line) {
        lines.add(colour ? BOLD + line + PLAIN : line);
    }
}
