package io.lockstep.bench.crowd;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs loads of crowds on one system after the other, and collects the results in a table. */
public final class CrowdComparison {
    private final List<CrowdLoad> loads;
    private final List<Integer> sizes;
    private final Consumer<String> progress;
    private final List<Row> rows = new ArrayList<>();

    /** @param result null if the load could not be measured */
    private record Row(
            CrowdLoad load,
            int clients,
            String system,
            @Nullable CrowdResult result) {}

    /** @param progress gets a line for each result, with the errors */
    public CrowdComparison(List<CrowdLoad> loads, List<Integer> sizes, Consumer<String> progress) {
        this.loads = loads;
        this.sizes = sizes;
        this.progress = progress;
    }

    /** Returns true if each load was measured, and no call failed but a greedy client's. */
    public boolean measure(String system, CrowdRunner runner) throws IOException, InterruptedException {
        boolean allServed = true;
        for (CrowdLoad load : loads) {
            for (int clients : load.sizes(sizes)) {
                String name = figure("%s, %s, %,d clients: ", system, load.label(), clients);
                CrowdResult result = null;
                try {
                    result = runner.run(load, clients);
                    progress.accept(name + result.text());
                } catch (LoadFailedException e) {
                    progress.accept(name + "FAILED: " + e.getMessage());
                }
                rows.add(new Row(load, clients, system, result));
                allServed &= result != null && result.calls().failed() == 0;
            }
        }
        return allServed;
    }

    public TextTable table() {
        TextTable table =
                new TextTable("load", "clients", "system", "served", "failed", "seconds", "p99 ms", "CPU s", "MiB");
        rows.stream()
                .sorted(Comparator.comparing(Row::load).thenComparingInt(Row::clients))
                .map(row -> Stream.concat(
                        Stream.of(row.load().label(), (long) row.clients(), row.system()), figures(row.result())))
                .forEach(cells -> table.row(cells.toArray()));
        return table;
    }

    private static Stream<Object> figures(@Nullable CrowdResult result) {
        if (result == null) {
            return Stream.of("-", "FAILED", "-", "-", "-", "-");
        }
        CrowdResult.Calls calls = result.calls();
        return Stream.of(
                calls.served(),
                calls.failed(),
                figure("%,.2f", result.seconds()),
                calls.served() == 0 ? "-" : figure("%,.1f", calls.p99Millis()),
                figure("%,.2f", result.cpuSeconds()),
                result.residentMiB());
    }
}
