package io.lockstep.console.tour;

import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Keyspace;
import io.lockstep.console.cluster.ClusterMonitor;
import io.lockstep.console.cluster.SingleMemberClient;
import io.lockstep.console.consistency.ConsistencyLevel;
import io.lockstep.console.consistency.TimedCallResult;
import io.lockstep.console.consistency.TimedKeyClient;
import io.lockstep.console.fault.FaultInjector.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Runs one step of the guided tour. Each step first undoes all faults, so the steps work in any order and after any use
 * of the buttons. A step fails if the calls did not show what its conclusion says.
 */
public final class TourStepRunner {
    private static final String PRICE = "prices/tea";
    private static final String CART = TourClusters.SHARED + "ada";
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    /** Long enough for both sites to notice that their link is cut. */
    private static final Duration CUT_TIME = Duration.ofSeconds(2);

    private final TourClusters clusters;
    private final ClusterMonitor monitor;
    private final TourSite a;
    private final TourSite b;
    private final List<TimedCallResult> responses = new ArrayList<>();
    private final List<OversellDemo.Sale> sales = new ArrayList<>();
    private final List<Anomaly> harms = new ArrayList<>();

    /** The steps. The page has their explanations. */
    public enum Step {
        COPIES,
        STALE,
        REFUSED,
        FAILOVER,
        OVERSOLD,
        TRANSACTION,
        LOST_SITE,
        CONFLICT
    }

    /** @param sales what each customer of the shop got */
    public record Outcome(
            List<TimedCallResult> responses, List<Anomaly> harms, List<OversellDemo.Sale> sales, String conclusion) {}

    /**
     * What went wrong with a call that succeeded. The page shows it in place of the call's tick.
     *
     * @param response the index of the call's response
     * @param lost whether data is missing, and not only hidden
     */
    public record Anomaly(int response, String text, boolean lost) {}

    /** Site {@code a} with one follower cut off. */
    private record Split(SingleMemberClient leader, SingleMemberClient alone) {}

    private TourStepRunner(TourClusters clusters, ClusterMonitor monitor) {
        this.clusters = clusters;
        this.monitor = monitor;
        this.a = clusters.a();
        this.b = clusters.b();
    }

    /** Returns a function that runs steps, one at a time. */
    public static Function<Step, Outcome> stepRunner(TourClusters clusters, ClusterMonitor monitor) {
        Object turn = new Object();
        return step -> {
            synchronized (turn) {
                return new TourStepRunner(clusters, monitor).run(step);
            }
        };
    }

    private Outcome run(Step step) {
        clusters.heal();
        for (String address : clusters.addresses()) {
            awaitCondition(
                    "the console reaches " + address,
                    () -> new TimedKeyClient(monitor.memberAt(address), PRICE)
                                    .read(ConsistencyLevel.STALE)
                                    .result()
                            != null);
        }
        String conclusion = switch (step) {
            case COPIES -> copies();
            case STALE -> stale();
            case REFUSED -> refused();
            case FAILOVER -> failover();
            case OVERSOLD -> shop(false);
            case TRANSACTION -> shop(true);
            case LOST_SITE -> lostSite();
            case CONFLICT -> conflict();
        };
        return new Outcome(responses, harms, sales, conclusion);
    }

    private String copies() {
        int leader = a.awaitLeader();
        write(member(a, leader), PRICE, "4.00");
        read(member(a, leader + 1), PRICE, ConsistencyLevel.LINEARIZABLE, "4.00");
        read(member(a, leader + 1), PRICE, ConsistencyLevel.STALE, "4.00");
        return "Both reads returned the new price. While everything works, the two kinds are hard to tell apart.";
    }

    private String stale() {
        Split split = splitAfterWriting(PRICE, "4.00");
        write(split.leader(), PRICE, "5.00");
        read(split.alone(), PRICE, ConsistencyLevel.STALE, "4.00");
        return split.alone().name()
                + " answered on its own, but with the old price: 4.00 instead of 5.00. The response says how old it may be.";
    }

    private String refused() {
        Split split = splitAfterWriting(PRICE, "4.00");
        write(split.leader(), PRICE, "5.00");
        TimedCallResult refusal = new TimedKeyClient(split.alone(), PRICE).read(ConsistencyLevel.LINEARIZABLE);
        show(refusal, refusal.failure() != null);
        read(split.leader(), PRICE, ConsistencyLevel.LINEARIZABLE, "5.00");
        return split.alone().name()
                + " cannot reach the leader, so it refused instead of giving an old price. The two others are a majority, and have the right one.";
    }

    private String failover() {
        int old = a.awaitLeader();
        write(member(a, old), PRICE, "6.00");
        long killed = System.nanoTime();
        a.apply(Action.KILL, old);
        SingleMemberClient leader = member(a, a.awaitLeader());
        double seconds = (System.nanoTime() - killed) / 1e9;
        read(leader, PRICE, ConsistencyLevel.LINEARIZABLE, "6.00");
        write(leader, PRICE, "6.50");
        return String.format(
                Locale.ROOT,
                "%s took over after %.1f s. It has the last write of the old leader, so nothing was lost.",
                leader.name(),
                seconds);
    }

    private String shop(boolean withTransaction) {
        String stock = Integer.toString(OversellDemo.STOCK);
        Split split = splitAfterWriting(OversellDemo.KEY, stock);
        sales.addAll(new OversellDemo(
                        split.alone().client().keys(), split.leader().client().keys())
                .serve(withTransaction));
        int sold = sales.size() - Collections.frequency(sales, OversellDemo.Sale.NONE_LEFT);
        read(split.alone(), OversellDemo.KEY, ConsistencyLevel.STALE, stock);
        if (withTransaction) {
            read(split.leader(), OversellDemo.KEY, ConsistencyLevel.LINEARIZABLE, "0");
        }
        return "The shop had " + stock + " teapots and sold " + sold + ". "
                + (withTransaction
                        ? "The stale reads were as wrong as before, but no sale depended on them."
                        : "Every customer was shown the old stock of " + stock + ".");
    }

    private String lostSite() {
        SingleMemberClient atA = member(a, a.awaitLeader());
        SingleMemberClient atB = member(b, b.awaitLeader());
        String cart = TourClusters.SHARED + "bob";
        write(atB, cart, "bread");
        awaitCondition(
                "site a has the cart",
                () -> new TimedKeyClient(atA, cart)
                        .read(ConsistencyLevel.LINEARIZABLE)
                        .has("bread"));
        cutLink();
        write(atB, cart, "bread, jam");
        markLast("Confirmed, then lost", true);
        clusters.apply(Action.KILL, b);
        read(atA, cart, ConsistencyLevel.LINEARIZABLE, "bread");
        markLast("The jam is missing", true);
        return "Site a keeps working, and has the bread. The jam had not been copied yet: it is lost unless site b returns.";
    }

    private String conflict() {
        SingleMemberClient atA = member(a, a.awaitLeader());
        SingleMemberClient atB = member(b, b.awaitLeader());
        Keyspace keys = a.client().keys();
        keys.conflict(CART).ifPresent(keys::resolveByDeleting);
        awaitCondition(
                "an earlier conflict has ended",
                () -> b.client().keys().conflict(CART).isEmpty());
        cutLink();
        write(atA, CART, "milk");
        markLast("Confirmed, then hidden", false);
        write(atB, CART, "tea");
        clusters.heal();
        awaitCondition(
                "both sites have the conflict",
                () -> keys.conflict(CART).isPresent()
                        && b.client().keys().conflict(CART).isPresent());
        read(atA, CART, ConsistencyLevel.LINEARIZABLE, "tea");
        return "Both sites now show the newer write, tea. The milk is not lost: it is kept as a conflict for you to resolve.";
    }

    private void markLast(String text, boolean lost) {
        harms.add(new Anomaly(responses.size() - 1, text, lost));
    }

    private void cutLink() {
        clusters.apply(Action.CUT, b);
        sleep(CUT_TIME);
    }

    private Split splitAfterWriting(String key, String value) {
        int leader = a.awaitLeader();
        Split split = new Split(member(a, leader), member(a, leader + 1));
        split.leader().client().keys().put(key, value);
        awaitCondition(
                "every member has " + key,
                () -> new TimedKeyClient(split.alone(), key)
                        .read(ConsistencyLevel.LINEARIZABLE)
                        .has(value));
        a.apply(Action.CUT, (leader + 1) % TourSite.MEMBERS);
        return split;
    }

    private SingleMemberClient member(TourSite site, int number) {
        return monitor.memberAt(site.addresses().get(number % TourSite.MEMBERS));
    }

    private void write(SingleMemberClient member, String key, String value) {
        TimedCallResult result = new TimedKeyClient(member, key).write(value);
        show(result, result.has(value));
    }

    private void read(SingleMemberClient member, String key, ConsistencyLevel level, String expected) {
        TimedCallResult result = new TimedKeyClient(member, key).read(level);
        show(result, result.has(expected));
    }

    private void show(TimedCallResult result, boolean asExpected) {
        if (!asExpected) {
            throw new CommandFailed("the " + result.action() + " at " + result.member()
                    + (result.failure() == null
                            ? " had an unexpected result"
                            : " failed with \"" + result.failure().reason() + "\"")
                    + ". A button or a busy machine may have disturbed the step: run it again");
        }
        responses.add(result);
    }

    static void awaitCondition(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TourSite.TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new CommandFailed("timed out after " + TourSite.TIMEOUT.toSeconds() + " s of waiting until "
                        + what + ": try again");
            }
            sleep(RETRY_PAUSE);
        }
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException ended) {
            throw InterruptibleWait.interrupted();
        }
    }
}
