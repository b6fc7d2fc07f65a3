package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.load.LoadResult;
import io.lockstep.text.TextTable;
import java.util.List;

/** Results of loads as an aligned table, latencies in milliseconds. */
final class LoadTable {
    private LoadTable() {}

    static TextTable of(List<LoadResult> results) {
        TextTable table = new TextTable(
                "load", "clients", "calls/s", "p50 ms", "p95 ms", "p99 ms", "max ms", "errors", "client CPU s");
        for (LoadResult result : results) {
            LoadResult.Latency latency = result.latencyMicros();
            table.row(
                    result.mix(),
                    clients(result.clients(), result.ratePerSecond()),
                    figure("%.0f", result.perSecond()),
                    millis(latency.p50()),
                    millis(latency.p95()),
                    millis(latency.p99()),
                    millis(latency.max()),
                    result.errors().isEmpty() ? "0" : result.errors().toString(),
                    figure("%.1f", result.clientCpuSeconds()));
        }
        return table;
    }

    /** Returns the cell of the column "clients": their number, or the rate of an open loop. */
    static String clients(int clients, int ratePerSecond) {
        return ratePerSecond > 0 ? "at " + ratePerSecond + "/s" : "" + clients;
    }

    static String millis(double micros) {
        return figure("%.2f", micros / 1_000);
    }
}
