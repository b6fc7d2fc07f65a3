package io.lockstep.bench.sharing;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * Measures what sharing costs a put. All sites run on one machine, so the peer's merging takes CPU time from the site
 * that writes. The puts with a cut link show the cost to the writing site alone.
 *
 * @param alone a cluster that shares nothing
 */
public record PutOverheadMeasurement(SiteUnderLoad alone, SharedPrefixLink link) {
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
    public void warmUp(LoadSpec load) throws IOException, InterruptedException {
        alone.run(load.below(outside()));
        alone.run(load.below(outside()));
        link.a().run(load.below(outside()));
    }

    /** Runs the load in each scenario in turn. Each round starts with another one, so that none is always first. */
    public TextTable rates(LoadSpec load, int rounds) throws IOException, InterruptedException {
        List<RoundResults<Double>> all = RoundResults.inTurn(rounds, List.of(Place.values()), (place, round) -> {
            alone.settle();
            link.settle();
            return rate(place, load);
        });
        TextTable table = new TextTable(
                LoadSpec.pace(load.clients(), 0), "puts a second", "lowest to highest", "ratio", "lowest to highest");
        for (Place place : Place.values()) {
            RoundResults<Double> rates = all.get(place.ordinal());
            MinMedianMax rate = MinMedianMax.of(rates.results());
            MinMedianMax ratio = rates.ratioTo(all.get(Place.ALONE.ordinal()), each -> each);
            table.row(
                    place.label,
                    figure("%,.0f", rate.median()),
                    rate.range("%,.0f"),
                    figure("%.2f", ratio.median()),
                    ratio.range("%.2f"));
        }
        return table;
    }

    private double rate(Place place, LoadSpec load) throws IOException, InterruptedException {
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
}
