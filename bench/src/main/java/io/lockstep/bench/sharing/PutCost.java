package io.lockstep.bench.sharing;

import io.lockstep.bench.compare.Spread;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Measures what sharing costs a put. All sites run on one machine, so the peer's merging takes CPU time from the site
 * that writes. The puts with a cut link show the cost to the writing site alone.
 *
 * @param alone a cluster that shares nothing
 */
public record PutCost(LoadedSite alone, Link link) {
    private enum Place {
        ALONE("nothing is shared"),
        OUTSIDE("outside a shared prefix"),
        INSIDE_CUT("inside, link cut"),
        INSIDE("inside, peer merging");

        private final String label;

        Place(String label) {
            this.label = label;
        }
    }

    /** Shares the prefix, and writes each key once outside and once inside it. Returns the bytes of one key. */
    public TextTable bytes(LoadSpec load) throws IOException, InterruptedException {
        link.share();
        TextTable table = new TextTable("bytes of a key", "on disk at a", "on disk at b", "on the link");
        addBytes(table, "outside", load.below(outside()));
        addBytes(table, "inside", load.below(link.prefix()));
        return table;
    }

    private void addBytes(TextTable table, String label, LoadSpec load) throws IOException, InterruptedException {
        long atA = link.a().storedBytes();
        long atB = link.b().storedBytes();
        long received = link.receivedBytes();
        link.a().preload(load);
        link.settle();
        received = link.receivedBytes() - received;
        int keys = load.keys().count();
        table.row(label, (link.a().storedBytes() - atA) / keys, (link.b().storedBytes() - atB) / keys, received / keys);
    }

    /** Warms up the writes outside a shared prefix. Site a has had one warm-up already, so the other cluster gets two. */
    public void warmUp(LoadSpec load) throws InterruptedException {
        alone.run(load.below(outside()));
        alone.run(load.below(outside()));
        link.a().run(load.below(outside()));
    }

    /** Runs the load in each place in turn. Each round starts with another place, so that none is always first. */
    public TextTable rates(LoadSpec load, int rounds) throws IOException, InterruptedException {
        List<Map<Place, Double>> all = new ArrayList<>();
        List<Place> order = new ArrayList<>(List.of(Place.values()));
        for (int round = 0; round < rounds; round++) {
            Map<Place, Double> rates = new EnumMap<>(Place.class);
            for (Place place : order) {
                alone.settle();
                link.settle();
                rates.put(place, rate(place, load));
            }
            all.add(rates);
            Collections.rotate(order, -1);
        }
        TextTable table = new TextTable(
                LoadSpec.pace(load.clients(), 0), "puts a second", "lowest to highest", "ratio", "lowest to highest");
        for (Place place : Place.values()) {
            Spread rate = spread(all, round -> round.getOrDefault(place, 0.0));
            Spread ratio = spread(all, round -> round.getOrDefault(place, 0.0) / round.getOrDefault(Place.ALONE, 0.0));
            table.row(
                    place.label,
                    String.format(Locale.ROOT, "%,.0f", rate.median()),
                    String.format(Locale.ROOT, "%,.0f to %,.0f", rate.least(), rate.greatest()),
                    String.format(Locale.ROOT, "%.2f", ratio.median()),
                    String.format(Locale.ROOT, "%.2f to %.2f", ratio.least(), ratio.greatest()));
        }
        return table;
    }

    private double rate(Place place, LoadSpec load) throws InterruptedException {
        return switch (place) {
            case ALONE -> alone.run(load.below(outside())).perSecond();
            case OUTSIDE -> link.a().run(load.below(outside())).perSecond();
            case INSIDE -> link.a().run(load.below(link.prefix())).perSecond();
            case INSIDE_CUT -> {
                link.cut();
                double rate = rate(Place.INSIDE, load);
                link.heal();
                yield rate;
            }
        };
    }

    /** Returns a prefix that is not shared, and as long as the shared one. */
    private String outside() {
        return link.prefix().toUpperCase(Locale.ROOT);
    }

    private static Spread spread(List<Map<Place, Double>> all, ToDoubleFunction<Map<Place, Double>> value) {
        return Spread.of(all.stream().map(value::applyAsDouble).toList());
    }
}
