package io.lockstep.examples;

import com.google.protobuf.ByteString;
import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Consistency;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Found;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A shop with one region for each member. Buyers read the stock in their own region, which may lag, and buy with a
 * transaction. An old read does no harm: the transaction takes the item only if the stock is unchanged, and otherwise
 * returns the current stock. Orders and remaining stock always add up to the initial stock.
 *
 * <p>With {@link Way#BLIND}, a buyer writes the stock that it saw minus one, without comparing. Two buyers who both saw
 * the last item then both get it.
 */
public final class Shop {
    private final KvClient client;
    private final List<Endpoint> endpoints;
    private final Options options;
    private final ExampleKeyPrefix keyPrefix = ExampleKeyPrefix.fresh("shop");
    private final List<StalenessHistogram> regions;
    private final AtomicLong lastOrder = new AtomicLong();
    private final LongAdder conflicts = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder unknown = new LongAdder();

    /** How a purchase is done. */
    public enum Way {
        /** Correct: a read with bounded staleness, then a transaction that compares. */
        COMPARE,
        /** Incorrect: a stale read, then a write that compares nothing. */
        BLIND
    }

    /**
     * @param items the number of different items, 1 to 50
     * @param stock the initial stock of each item
     * @param buyers the number of concurrent buyers, who are spread over the regions
     * @param time when the shop closes if it is not sold out earlier
     * @param bound the maximum staleness of a read with {@link Way#COMPARE}
     */
    public record Options(Way way, int items, int stock, int buyers, Duration time, Duration bound) {
        public Options {
            checkSizes(items, stock, buyers);
        }
    }

    /** The sales of one item: its initial stock, the number of orders, and the remaining stock. */
    public record Item(String name, long initial, long orders, long left) {
        /** Returns how many units were sold or are still offered beyond the initial stock. */
        public long oversold() {
            return Math.max(0, orders + left - initial);
        }

        /** Whether orders and stock left add up to the stock at the start. */
        public boolean holds() {
            return orders + left == initial;
        }
    }

    /** The staleness of the reads in one region. */
    public record Region(String endpoint, StalenessSummary staleness) {}

    /**
     * @param items the sales, read in one transaction after the shop has closed
     * @param conflicts purchases that were repeated because the stock had changed
     * @param failed calls that definitely had no effect
     * @param unknown purchases whose outcome is unknown; those that succeeded are counted in {@code items}
     */
    public record Result(
            Way way, List<Item> items, List<Region> regions, long conflicts, long failed, long unknown, Duration took) {
        /** Returns the orders of all items together. */
        public long orders() {
            return items.stream().mapToLong(Item::orders).sum();
        }

        /** Returns how many units were sold or are still offered beyond the initial stock. */
        public long oversold() {
            return items.stream().mapToLong(Item::oversold).sum();
        }

        /** Whether for every item orders and stock left add up to the stock at the start. */
        public boolean holds() {
            return items.stream().allMatch(Item::holds);
        }
    }

    static void checkSizes(int items, int stock, int buyers) {
        if (items < 1 || items > 50 || stock < 1 || buyers < 1) {
            throw new IllegalArgumentException("items is " + items + ", stock " + stock + " and buyers " + buyers
                    + "; items must be 1 to 50, and the others at least 1");
        }
    }

    private Shop(KvClient client, Options options) {
        this.client = client;
        this.endpoints = client.endpoints();
        this.options = options;
        this.regions =
                endpoints.stream().map(endpoint -> new StalenessHistogram()).toList();
    }

    /**
     * Stocks the shop, runs the buyers until all is sold or the time is up, and counts the sales. Blocks.
     *
     * @param client has one endpoint for each region; if a member fails, its buyers use another
     * @throws ClientException if stocking the shop or the final count fails
     */
    public static Result run(KvClient client, Options options) {
        return new Shop(client, options).run();
    }

    private Result run() {
        client.keys()
                .commit(Txn.of(items().mapToObj(item -> Op.put(stock(item), ExampleKeyPrefix.number(options.stock())))
                        .toArray(Op[]::new)));
        long start = System.nanoTime();
        new SimulatedUsers().add("buyer", options.buyers(), this::buyAll).run(options.time());
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        List<Item> items = count();
        keyPrefix.removeAll(client);
        List<Region> summaries = IntStream.range(0, regions.size())
                .mapToObj(at ->
                        new Region(endpoints.get(at).toString(), regions.get(at).summary()))
                .toList();
        return new Result(options.way(), items, summaries, conflicts.sum(), failed.sum(), unknown.sum(), took);
    }

    private IntStream items() {
        return IntStream.range(0, options.items());
    }

    private ByteString stock(int item) {
        return keyPrefix.key("stock/" + item);
    }

    private ByteString orders(int item) {
        return keyPrefix.key("orders/" + item + "/");
    }

    private ByteString nextOrder(int item) {
        return keyPrefix.key("orders/" + item + "/" + lastOrder.incrementAndGet());
    }

    private void buyAll(int buyer, BooleanSupplier open) {
        List<Integer> wanted = new ArrayList<>(items().boxed().toList());
        int region = buyer % endpoints.size();
        while (open.getAsBoolean() && !wanted.isEmpty()) {
            int at = ThreadLocalRandom.current().nextInt(wanted.size());
            try {
                if (!buy(wanted.get(at), region)) {
                    wanted.remove(/* index */ at);
                }
            } catch (DefiniteFailure nothingHappened) {
                failed.increment();
            } catch (ClientException perhaps) {
                unknown.increment();
            }
        }
    }

    /** Returns false if the item is sold out, as far as this region shows. */
    private boolean buy(int item, int region) {
        Found seen = readStock(item, region);
        if (seen.count() == 0) {
            return true; // this region has not applied the stocking yet
        }
        return options.way() == Way.COMPARE
                ? buyComparing(item, seen.first().orElseThrow())
                : buyBlindly(item, seen.first().orElseThrow());
    }

    /** Reads the stock in the buyer's region, or in another region while that member is down. */
    private Found readStock(int item, int region) {
        Consistency consistency =
                options.way() == Way.COMPARE ? Consistency.atMost(options.bound()) : Consistency.stale();
        GetOptions how = GetOptions.DEFAULT.consistency(consistency);
        try {
            Found seen = BlockingCalls.at(client, endpoints.get(region), how.toRequest(stock(item)));
            regions.get(region).add(seen.served());
            return seen;
        } catch (DefiniteFailure memberAway) {
            failed.increment();
            return client.keys().read(stock(item), how);
        }
    }

    private boolean buyComparing(int item, KeyValue seen) {
        KeyValue newest = seen;
        while (ExampleKeyPrefix.number(newest.valueBytes()) > 0) {
            TxnResult response = client.keys()
                    .commit(Txn.when(Compare.modRevision(stock(item)).equalTo(newest.modRevision()))
                            .then(
                                    Op.put(
                                            stock(item),
                                            ExampleKeyPrefix.number(ExampleKeyPrefix.number(newest.valueBytes()) - 1)),
                                    Op.put(nextOrder(item), ByteString.EMPTY))
                            .otherwise(Op.get(stock(item))));
            if (response.succeeded()) {
                return true;
            }
            conflicts.increment();
            newest = response.reads().get(0).first().orElseThrow();
        }
        return false;
    }

    private boolean buyBlindly(int item, KeyValue seen) {
        long left = ExampleKeyPrefix.number(seen.valueBytes());
        if (left == 0) {
            return false;
        }
        client.keys()
                .commit(Txn.of(
                        Op.put(stock(item), ExampleKeyPrefix.number(left - 1)),
                        Op.put(nextOrder(item), ByteString.EMPTY)));
        return true;
    }

    /** Reads stock and orders in one transaction, so that they belong to the same revision. */
    private List<Item> count() {
        Op[] both = items().boxed()
                .flatMap(item ->
                        List.of(
                                Op.get(stock(item)),
                                Op.get(
                                        orders(item),
                                        GetOptions.DEFAULT.withPrefix().countOnly()))
                                .stream())
                .toArray(Op[]::new);
        TxnResult response = client.keys().commit(Txn.of(both));
        return items().mapToObj(item -> new Item(
                        "item " + (item + 1),
                        options.stock(),
                        response.reads().get(2 * item + 1).count(),
                        ExampleKeyPrefix.number(response.reads()
                                .get(2 * item)
                                .first()
                                .orElseThrow()
                                .valueBytes())))
                .toList();
    }
}
