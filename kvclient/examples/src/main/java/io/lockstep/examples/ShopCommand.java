package io.lockstep.examples;

import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.text.TextTable;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "shop",
        description = "Sell from one stock in several regions: transactions never oversell, but blind writes do.",
        footer = {
            "",
            "Examples:",
            "  kv example shop                        transactions, then blind writes",
            "  kv example shop --way blind            only blind writes",
            "  kv example shop --way sites            after \"kv up\" and \"kv up --site b\"",
            "  kv example shop --way sites --lose \"kv down --site b\"",
            "  kv example shop --buyers 50 --stock 1000 --seconds 20"
        })
final class ShopCommand extends AbstractExampleCommand {
    /** The values of {@code --way}. */
    enum Ways {
        COMPARE,
        BLIND,
        BOTH,
        SITES
    }

    @Option(
            names = "--way",
            defaultValue = "BOTH",
            paramLabel = "WAY",
            description = "compare: buy with transactions. blind: read, then write without comparing. both: first"
                    + " compare, then blind. sites: buy in two clusters while the standby takes over. Default: both.")
    Ways way = Ways.BOTH;

    @Option(
            names = "--items",
            defaultValue = "3",
            paramLabel = "N",
            description = "Number of different items, 1 to 50. Default: 3.")
    int items;

    @Option(
            names = "--stock",
            paramLabel = "N",
            description = "Initial stock of each item. Default: 50, or 500 with --way sites.")
    @Nullable
    Integer stock;

    @Option(
            names = "--buyers",
            defaultValue = "12",
            paramLabel = "N",
            description = "Number of concurrent buyers, spread over the members. Default: 12.")
    int buyers;

    @Option(
            names = "--bound-millis",
            defaultValue = "500",
            paramLabel = "N",
            description = "Maximum staleness of the stock that a buyer sees. Default: 500.")
    int boundMillis;

    @Option(
            names = "--standby",
            paramLabel = "HOST:PORT[,...]",
            defaultValue = "127.0.0.1:12379,127.0.0.1:12479,127.0.0.1:12579",
            description = "Client addresses of the standby; used only by \"--way sites\". Default: the local site b,"
                    + " or ports 12379, 12479 and 12579 of 127.0.0.1.")
    String standby = "";

    @Option(
            names = "--lose",
            paramLabel = "COMMAND",
            description = "A shell command that stops the second site, to simulate its loss; used only by \"--way"
                    + " sites\". Without it, the example returns to the first site by a planned switch.")
    @Nullable
    String lose;

    @Override
    boolean run(KvClient client, PrintWriter out) {
        if (way == Ways.SITES) {
            return runAtTwoSites(client, out);
        }
        boolean holds = true;
        if (way != Ways.BLIND) {
            Shop.Result right = Shop.run(client, options(Shop.Way.COMPARE));
            out.println("Bought with a transaction that compares, after a read of the stock that is at most "
                    + boundMillis + " ms stale:");
            print(right, out);
            out.println(verdict(right.holds(), "orders and stock left add up to the stock at the start"));
            holds = right.holds();
        }
        if (way == Ways.BOTH) {
            out.println();
        }
        if (way != Ways.COMPARE) {
            Shop.Result wrong = Shop.run(client, options(Shop.Way.BLIND));
            out.println("Bought blindly: a stale read, then a write that compares nothing:");
            print(wrong, out);
            out.println(
                    wrong.oversold() > 0
                            ? "oversold: " + wrong.oversold() + " of " + wrong.orders()
                                    + " orders are for items that were out of stock"
                            : "not oversold this time, by luck: try more --buyers or --stock");
        }
        return holds;
    }

    private boolean runAtTwoSites(KvClient first, PrintWriter out) {
        List<Endpoint> others = cluster.members(standby);
        List<Endpoint> all =
                Stream.concat(first.endpoints().stream(), others.stream()).toList();
        try (KvClient both = cluster.connect(all);
                KvClient second = cluster.connect(others)) {
            FailoverShop.Result result = FailoverShop.run(
                    new FailoverShop.Clients(both, first, second), options(), AbstractExampleCommand.lines(out));
            print(result, out);
            return result.holds();
        }
    }

    private FailoverShop.Options options() {
        return new FailoverShop.Options(
                items,
                stock == null ? 500 : stock,
                buyers,
                cluster.time(),
                Duration.ofMillis(boundMillis),
                Optional.ofNullable(lose).map(ShellCommand::new));
    }

    private Shop.Options options(Shop.Way which) {
        return new Shop.Options(
                which, items, stock == null ? 50 : stock, buyers, cluster.time(), Duration.ofMillis(boundMillis));
    }

    private static void print(Shop.Result result, PrintWriter out) {
        TextTable stock = new TextTable("", "stock", "orders", "left", "oversold");
        for (Shop.Item item : result.items()) {
            stock.row(item.name(), item.initial(), item.orders(), item.left(), item.oversold());
        }
        TextTable regions = new TextTable("region", "looked", "staleness: median", "highest");
        for (Shop.Region region : result.regions()) {
            StalenessSummary staleness = region.staleness();
            regions.row(
                    region.endpoint(),
                    staleness.reads(),
                    staleness.medianMillis() + " ms",
                    staleness.highestMillis() + " ms");
        }
        out.print(stock.toString().indent(2));
        out.print(regions.toString().indent(2));
        out.printf(
                "  %,d orders in %.1f s; %,d retried because the stock had changed; %,d calls failed, %,d unknown%n",
                result.orders(), result.took().toMillis() / 1e3, result.conflicts(), result.failed(), result.unknown());
    }

    private static void print(FailoverShop.Result result, PrintWriter out) {
        TextTable reads = new TextTable("stock seen at", "consistency", "reads", "staleness: median", "highest");
        for (FailoverShop.Reads each : result.reads()) {
            StalenessSummary staleness = each.staleness();
            reads.row(
                    each.site(),
                    each.consistency(),
                    staleness.reads(),
                    staleness.medianMillis() + " ms",
                    staleness.highestMillis() + " ms");
        }
        out.print(reads.toString().indent(2));
        out.printf(
                "  %,d items sold, %,d left; the longest time without a sale was %,d ms%n",
                result.receipts(), result.left(), result.longestPause().toMillis());
        out.printf(
                "  retried: %,d because the stock had changed, %,d after a failure, %,d because the order was lost"
                        + " with its site%n",
                result.conflicts(), result.repeated(), result.lostOrders());
        out.println(verdict(result.holds(), "no item was sold twice, and no receipt is lost"));
    }
}
