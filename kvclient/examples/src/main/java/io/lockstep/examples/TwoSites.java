package io.lockstep.examples;

import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Found;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import io.lockstep.examples.Till.Receipt;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A shop in two regions with a site in each: site a leads, and site b follows it. Half of the buyers look at the stock at
 * site b, which is near to them and may lag. All purchases go to the site that leads. While they buy, site b takes over
 * from site a; then the site that leads is lost, or leads no more. The client that buys has the endpoints of both sites
 * and needs to know nothing of that.
 *
 * <p>No item is sold twice, and no receipt is ever lost: see {@link Till}.
 */
public final class TwoSites {
    private static final int STEPS = 3;

    private final Till till;
    private final KvClient both;
    private final List<Branch> branches;
    private final List<Consistency> waysToLook;
    private final Options options;
    private final Names names = Names.fresh("sites");
    private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
    private final LongAccumulator longestPause = new LongAccumulator(Math::max, 0);
    /** Written and read by all buyers: a lost update makes the measured pause only longer. */
    private volatile long lastSaleNanos;

    /** The operator closes the shop, and the buyers see it. */
    private volatile boolean closed;

    /**
     * Who takes part.
     *
     * @param both has the endpoints of both sites
     * @param a of the site that leads
     * @param b of the site that follows it
     */
    public record Clients(KvClient both, KvClient a, KvClient b) {}

    /**
     * @param items how many different ones there are, 1 to 50
     * @param stock how many of each there are at the start
     * @param buyers how many buy at the same time
     * @param time how long the shop is open, apart from the time that the changes between sites take
     * @param bound how stale the stock may be that half of the buyers see
     * @param loss loses the site that leads after the switch; empty: there is a second switch instead, back to site a
     */
    public record Options(int items, int stock, int buyers, Duration time, Duration bound, Optional<Runnable> loss) {
        public Options {
            if (items < 1 || items > 50 || stock < 1 || buyers < 1) {
                throw new IllegalArgumentException("items is " + items + " (1 to 50), stock " + stock + " and buyers "
                        + buyers + " (both at least 1)");
            }
        }
    }

    /** What buyers saw at one site with one consistency. */
    public record Reads(String site, String consistency, StalenessSummary staleness) {}

    /**
     * @param stocked items of all kinds at the start
     * @param receipts items that were sold
     * @param soldTwice those of them that somebody else has a receipt for as well
     * @param missing receipts whose order the site that leads in the end does not have
     * @param left in stock
     * @param lostOrders orders that were lost with their site, before there was a receipt
     * @param repeated purchases that were sent again after a failure
     * @param conflicts purchases that found the stock changed
     * @param longestPause the longest time in which nobody got a receipt
     */
    public record Result(
            long stocked,
            long receipts,
            long soldTwice,
            long missing,
            long left,
            long lostOrders,
            long repeated,
            long conflicts,
            Duration longestPause,
            List<Reads> reads) {
        /** Whether each receipt is for an item of its own, and still good, and all other items are in stock. */
        public boolean holds() {
            return soldTwice == 0 && missing == 0 && receipts + left == stocked;
        }
    }

    private TwoSites(Clients clients, Options options) {
        this.both = clients.both();
        this.options = options;
        this.waysToLook = List.of(Consistency.stale(), Consistency.atMost(options.bound()));
        this.branches = List.of(new Branch("a", clients.a(), waysToLook), new Branch("b", clients.b(), waysToLook));
        this.till = new Till(both, names, branches);
    }

    /**
     * Stocks the shop, lets people buy while the sites change, and counts. Blocks.
     *
     * @param news receives one line about each change, on another thread
     * @throws IllegalArgumentException with one line if the second site does not follow the first one
     * @throws ClientException if the shop can't be stocked, if no site takes over, or if nobody can be asked for the final
     *     count
     */
    public static Result run(Clients clients, Options options, Consumer<String> news) {
        return new TwoSites(clients, options).run(news);
    }

    private Result run(Consumer<String> news) {
        Operator operator = new Operator(till, branches, news);
        operator.checkSites();
        both.keys()
                .commit(Txn.of(items().mapToObj(item -> Op.put(till.stock(item), Names.number(options.stock())))
                        .toArray(Op[]::new)));
        lastSaleNanos = System.nanoTime();
        new Crowd()
                .add("buyer", options.buyers(), this::buyAll)
                .add("operator", 1, (number, open) -> manage(operator))
                .run(options.time().plus(Operator.PATIENCE.multipliedBy(STEPS)));
        Result result = count();
        names.removeAll(both);
        return result;
    }

    private void manage(Operator operator) {
        long stepMillis = options.time().toMillis() / STEPS;
        try {
            Till.pause(stepMillis);
            operator.switchTo(1);
            Till.pause(stepMillis);
            options.loss().ifPresentOrElse(loss -> operator.lose(1, loss), () -> operator.switchTo(0));
            Till.pause(stepMillis);
        } finally {
            closed = true;
        }
    }

    private IntStream items() {
        return IntStream.range(0, options.items());
    }

    /** Slowly enough that there is something left to sell until the shop closes. */
    private void buyAll(int buyer, BooleanSupplier open) {
        Branch home = branches.get(buyer % branches.size());
        Consistency how = waysToLook.get(buyer / branches.size() % waysToLook.size());
        long pauseMillis = options.time().toMillis() * options.buyers() / ((long) options.items() * options.stock());
        while (!closed && open.getAsBoolean()) {
            int item = ThreadLocalRandom.current().nextInt(options.items());
            try {
                Found seen = look(home, item, how);
                if (seen.count() > 0) {
                    // Whoever is at the till when the shop closes still gets the receipt.
                    till.buy(item, seen.first().orElseThrow(), open).ifPresent(this::sold);
                }
            } catch (ClientException nobodyAnswers) {
                Till.pause();
            }
            Till.pause(ThreadLocalRandom.current().nextLong(2 * pauseMillis + 1));
        }
    }

    /** At home; while that site is away, at the nearest member that answers. */
    private Found look(Branch home, int item, Consistency how) {
        if (till.open().contains(home)) {
            try {
                return home.look(till.stock(item), how);
            } catch (ClientException away) {
                // The other site has the stock too.
            }
        }
        return both.keys().read(till.stock(item), GetOptions.DEFAULT.consistency(how));
    }

    private void sold(Receipt receipt) {
        receipts.add(receipt);
        long now = System.nanoTime();
        longestPause.accumulate(now - lastSaleNanos);
        lastSaleNanos = now;
    }

    private Result count() {
        long different = receipts.stream()
                .map(receipt -> till.order(receipt.item(), receipt.number()))
                .distinct()
                .count();
        long missing = 0;
        for (Receipt receipt : receipts) {
            Found order = both.keys().read(till.order(receipt.item(), receipt.number()), GetOptions.DEFAULT);
            if (order.count() == 0 || !order.first().orElseThrow().valueBytes().equals(receipt.purchase())) {
                missing++;
            }
        }
        TxnResult stock = both.keys()
                .commit(Txn.of(
                        items().mapToObj(item -> Op.get(till.stock(item))).toArray(Op[]::new)));
        long left = stock.reads().stream()
                .mapToLong(item -> Names.number(item.first().orElseThrow().valueBytes()))
                .sum();
        return new Result(
                (long) options.items() * options.stock(),
                receipts.size(),
                receipts.size() - different,
                missing,
                left,
                till.lostOrders.sum(),
                till.repeated.sum(),
                till.conflicts.sum(),
                Duration.ofNanos(longestPause.get()),
                branches.stream().flatMap(Branch::reads).toList());
    }
}
