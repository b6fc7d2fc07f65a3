package io.lockstep.examples;

import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Consistency;
import io.lockstep.client.Found;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.client.Sites.Promoted;
import io.lockstep.client.Sites.Switched;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A shop that keeps selling through a failover. Site a leads, and site b follows it. Buyers read the stock at their own
 * site, and buy through a client that has the endpoints of both. Meanwhile a planned switch makes site b the leading
 * site. Later site b is lost and site a is promoted, or the sites switch back.
 *
 * <p>No item is sold twice and no receipt is lost, because a buyer gets a receipt only after every remaining site has
 * the order. An order that is lost with its site has no receipt yet, and its item is back in stock.
 */
public final class FailoverShop {
    private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(60);
    private static final long RETRY_MILLIS = 50;
    private static final String LOST_REVISION = "lockstep: the session belongs to another cluster";

    private final Options options;
    private final Consumer<String> progress;
    private final ExampleKeyPrefix keyPrefix = ExampleKeyPrefix.fresh("sites");
    private final Keyspace shop;
    private final Site a;
    private final Site b;
    private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
    private final LongAdder conflicts = new LongAdder();
    private final LongAdder repeated = new LongAdder();
    private final LongAdder lostOrders = new LongAdder();
    private final long startNanos = System.nanoTime();
    /** The sites that are not lost. The operator's thread writes this field and {@link #closed}; buyers read them. */
    private volatile List<Site> remaining;

    private volatile boolean closed;

    /**
     * @param both a client with the endpoints of both sites
     * @param a a client of the leading site
     * @param b a client of the standby
     */
    public record Clients(KvClient both, KvClient a, KvClient b) {}

    /**
     * @param items the number of different items, 1 to 50
     * @param stock the initial stock of each item
     * @param buyers the number of concurrent buyers
     * @param time how long the shop is open, not counting the time that the switches take
     * @param bound the staleness that half of the buyers accept; the others accept any
     * @param loss destroys site b while it leads; if empty, site a takes over again instead
     */
    public record Options(int items, int stock, int buyers, Duration time, Duration bound, Optional<Runnable> loss) {
        public Options {
            Shop.checkSizes(items, stock, buyers);
        }
    }

    /** The staleness of the reads at one site with one consistency. */
    public record Reads(String site, String consistency, StalenessSummary staleness) {}

    /**
     * @param stocked the initial stock of all items together
     * @param soldTwice receipts for an item that has an earlier receipt
     * @param missing receipts whose order is not in the store at the end
     * @param left the final stock of all items together
     * @param lostOrders orders that were lost with their site before they had a receipt
     * @param repeated transactions that were sent again after a failure
     * @param conflicts purchases that failed because the stock had changed
     * @param longestPause the longest time that the shop sold nothing before it issued another receipt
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
        /** Whether no item was sold twice, no receipt was lost, and all unsold items are in stock. */
        public boolean holds() {
            return soldTwice == 0 && missing == 0 && receipts + left == stocked;
        }
    }

    private record Site(
            String name, KvClient client, Keyspace shop, StalenessHistogram stale, StalenessHistogram bounded) {
        boolean has(String order, String purchaseId, Consistency afterPurchase) {
            try {
                return hasValue(shop.read(order, afterPurchase), purchaseId);
            } catch (ClientException failure) {
                // A promoted site refuses a revision that was lost with the old site, however often it is asked.
                if (failure.reason().startsWith(LOST_REVISION)) {
                    return false;
                }
                throw failure;
            }
        }
    }

    /** @param order the key of the order, which holds {@code purchaseId} */
    private record Receipt(String order, String purchaseId, long nanos) {}

    private FailoverShop(Clients clients, Options options, Consumer<String> progress) {
        this.options = options;
        this.progress = progress;
        this.shop = clients.both().keys().withPrefix(keyPrefix.prefix());
        this.a = site("a", clients.a());
        this.b = site("b", clients.b());
        this.remaining = List.of(a, b);
    }

    private Site site(String letter, KvClient client) {
        String name = "site " + letter + " (" + client.endpoints().get(0) + ")";
        Keyspace keys = client.keys().withPrefix(keyPrefix.prefix());
        return new Site(name, client, keys, new StalenessHistogram(), new StalenessHistogram());
    }

    /**
     * Stocks the shop, runs the buyers while the leading site changes, and counts the sales. Blocks.
     *
     * @param progress receives a line for each change of the sites, on another thread
     * @throws IllegalArgumentException if site b does not follow site a
     * @throws ClientException if stocking the shop, a switch or the final count fails
     */
    public static Result run(Clients clients, Options options, Consumer<String> progress) {
        FailoverShop example = new FailoverShop(clients, options, progress);
        Result result = example.run();
        example.keyPrefix.removeAll(clients.both());
        return result;
    }

    private Result run() {
        if (BlockingCalls.of(a.client().sites().status()).role() != Role.LEADS
                || BlockingCalls.of(b.client().sites().status()).role() != Role.FOLLOWS) {
            throw new IllegalArgumentException(b.name() + " does not follow " + a.name()
                    + ": start both with \"kv up\" and \"kv up --site b\", or check them with \"kv site status\"");
        }
        say("%s leads, %s follows it", a.name(), b.name());
        shop.commit(Txn.of(IntStream.range(0, options.items())
                .mapToObj(item -> Op.put("stock/" + item, Integer.toString(options.stock())))
                .toArray(Op[]::new)));
        long openedNanos = System.nanoTime();
        new SimulatedUsers()
                .add("buyer", options.buyers(), this::buyAll)
                .add("operator", 1, (number, running) -> operate())
                .run(options.time().plus(SWITCH_TIMEOUT.multipliedBy(3)));
        return count(openedNanos);
    }

    private void buyAll(int buyer, BooleanSupplier running) {
        boolean stale = buyer / 2 % 2 == 0;
        Consistency consistency = stale ? Consistency.stale() : Consistency.atMost(options.bound());
        // Buyers pause between purchases, so that the stock lasts until the shop closes.
        long pauseMillis = options.time().toMillis() * options.buyers() / ((long) options.items() * options.stock());
        ThreadLocalRandom random = ThreadLocalRandom.current();
        while (!closed && running.getAsBoolean()) {
            List<Site> sites = remaining;
            Site home = sites.get(buyer % sites.size());
            try {
                Found seen = home.shop().read("stock/" + random.nextInt(options.items()), consistency);
                (stale ? home.stale() : home.bounded()).add(seen.served());
                seen.first().filter(stock -> number(stock) > 0).ifPresent(stock -> buy(stock, running));
            } catch (ClientException siteDown) {
                SimulatedUsers.sleep(RETRY_MILLIS);
            }
            SimulatedUsers.sleep(random.nextLong(2 * pauseMillis + 1));
        }
    }

    /** Repeating the transaction is safe: if it has already succeeded, its comparison fails, and the order exists. */
    private void buy(KeyValue stock, BooleanSupplier running) {
        String order = "orders/" + stock.key() + "/" + stock.value();
        String id = UUID.randomUUID().toString();
        Txn purchase = Txn.when(Compare.modRevision(stock.key()).equalTo(stock.modRevision()))
                .then(Op.put(stock.key(), Long.toString(number(stock) - 1)), Op.put(order, id));
        TxnResult result = retry(() -> shop.commit(purchase), running, repeated::increment);
        Consistency afterwards = Consistency.atLeast(result.acked().revision().orElseThrow());
        Supplier<Boolean> everySiteHasIt = () -> remaining.stream().allMatch(site -> site.has(order, id, afterwards));
        if (retry(everySiteHasIt, running, () -> {})) {
            receipts.add(new Receipt(order, id, System.nanoTime()));
        } else {
            (result.succeeded() ? lostOrders : conflicts).increment();
        }
    }

    private void operate() {
        long thirdMillis = options.time().toMillis() / 3;
        SimulatedUsers.sleep(thirdMillis);
        takeOver(b, a);
        SimulatedUsers.sleep(thirdMillis);
        options.loss().ifPresentOrElse(this::loseSiteB, () -> takeOver(a, b));
        SimulatedUsers.sleep(thirdMillis);
        closed = true;
    }

    private void takeOver(Site standby, Site leading) {
        Switched done = BlockingCalls.of(standby.client().sites().takeOver(leading.client(), SWITCH_TIMEOUT));
        String pause = done.withoutWrites()
                .map(time -> "; no site took writes for " + time.toMillis() + " ms")
                .orElse("");
        say("planned switch: %s leads from revision %,d on%s", standby.name(), done.revision(), pause);
    }

    private void loseSiteB(Runnable loss) {
        loss.run();
        say("%s is lost", b.name());
        // Retry, because the promotion is refused as long as site b still answers.
        long endNanos = System.nanoTime() + SWITCH_TIMEOUT.toNanos();
        Promoted done = retry(
                () -> BlockingCalls.of(a.client().sites().promote(false)),
                () -> System.nanoTime() - endNanos < 0,
                () -> {});
        remaining = List.of(a);
        say("promotion: %s leads; %d revisions are known to be missing there", a.name(), done.missing());
    }

    private Result count(long openedNanos) {
        long longestNanos = 0;
        long lastNanos = openedNanos;
        for (long nanos : receipts.stream().mapToLong(Receipt::nanos).sorted().toArray()) {
            longestNanos = Math.max(longestNanos, nanos - lastNanos);
            lastNanos = nanos;
        }
        List<Reads> reads = new ArrayList<>();
        String bounded = "at most " + options.bound().toMillis() + " ms old";
        for (Site site : List.of(a, b)) {
            reads.add(new Reads(site.name(), "stale", site.stale().summary()));
            reads.add(new Reads(site.name(), bounded, site.bounded().summary()));
        }
        return new Result(
                (long) options.items() * options.stock(),
                receipts.size(),
                receipts.size()
                        - receipts.stream().map(Receipt::order).distinct().count(),
                receipts.stream()
                        .filter(each -> !hasValue(shop.read(each.order()), each.purchaseId()))
                        .count(),
                shop.list("stock/").keyValues().stream()
                        .mapToLong(FailoverShop::number)
                        .sum(),
                lostOrders.sum(),
                repeated.sum(),
                conflicts.sum(),
                Duration.ofNanos(longestNanos),
                reads);
    }

    private static long number(KeyValue stock) {
        return Long.parseLong(stock.value());
    }

    private static boolean hasValue(Found found, String value) {
        return found.first().map(KeyValue::value).equals(Optional.of(value));
    }

    /** Repeats a call until it succeeds. Throws its last failure once {@code running} is false. */
    private static <T> T retry(Supplier<T> call, BooleanSupplier running, Runnable onRetry) {
        while (true) {
            try {
                return call.get();
            } catch (ClientException failure) {
                if (!running.getAsBoolean()) {
                    throw failure;
                }
                onRetry.run();
                SimulatedUsers.sleep(RETRY_MILLIS);
            }
        }
    }

    private void say(String format, Object... values) {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        progress.accept(String.format(Locale.ROOT, "%5.1f s  ", seconds) + String.format(Locale.ROOT, format, values));
    }
}
