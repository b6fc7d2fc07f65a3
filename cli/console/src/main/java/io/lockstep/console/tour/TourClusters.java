package io.lockstep.console.tour;

import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.SharedPrefix;
import io.lockstep.console.fault.FaultInjector;
import io.lockstep.console.fault.FaultInjector.Action;
import io.lockstep.node.base.loops.DaemonThreads;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** The sites {@code a} and {@code b}, which share one prefix, and their faults. Thread safe. */
public final class TourClusters implements FaultInjector, AutoCloseable {
    static final String SHARED = "carts/";

    private static final long TICK_MILLIS = 230;
    private static final List<Action> OF_A_SITE = List.of(Action.CUT, Action.PAUSE, Action.KILL, Action.HEAL);

    /** The command's thread adds the sites; the page's calls and the shutdown hook read them. */
    private final List<TourSite> sites = new CopyOnWriteArrayList<>();

    /** The sites that have cut their link. The page's calls change and read it. */
    private final Set<TourSite> cutOff = ConcurrentHashMap.newKeySet();

    /** Set by the shutdown hook, so that the command's thread abandons a start. */
    private volatile boolean closing;

    private final Thread pulse = DaemonThreads.newThread(this::pulse, "tour-pulse");

    /** Starts both sites, and fills them with sample data. Call {@link #close} even if this fails. */
    public synchronized void start() {
        CompletableFuture<TourSite> second = CompletableFuture.supplyAsync(
                TourSite::new,
                task -> DaemonThreads.newThread(task, "tour-start").start());
        try {
            sites.add(new TourSite());
        } finally {
            sites.add(InterruptibleWait.await(second));
        }
        requireOpen();
        ShareOptions options = ShareOptions.DEFAULT
                .withRule(SharedPrefix.Rule.KEEP)
                .withName("b")
                .withTheirName("a")
                .withTimeout(TourSite.TIMEOUT);
        InterruptibleWait.await(b().client().shares().share(SHARED, a().client(), options));
        requireOpen();
        SampleData.write(a().client());
        pulse.start();
    }

    private void requireOpen() {
        if (closing) {
            throw InterruptibleWait.interrupted();
        }
    }

    public List<String> addresses() {
        return sites.stream().flatMap(site -> site.addresses().stream()).toList();
    }

    TourSite a() {
        return sites.get(0);
    }

    TourSite b() {
        return sites.get(1);
    }

    /** Writes the time at each site, so that there is always something to lag behind. */
    private void pulse() {

        try {
            while (true) {
                sites.forEach(site -> site.leader().ifPresent(SampleData::tick));
                Thread.sleep(TICK_MILLIS);
            }
        } catch (InterruptedException closed) {
            // The tour has ended.
        }
    }

    @Override
    public Buttons ofMember(String address) {
        return siteOf(List.of(address))
                .map(site -> new Buttons(
                        List.of(Action.values()),
                        site.fault(site.addresses().indexOf(address)).orElse(null)))
                .orElse(Buttons.NONE);
    }

    @Override
    public Buttons ofSite(List<String> addresses) {
        return siteOf(addresses)
                .map(site -> new Buttons(OF_A_SITE, faultOf(site).orElse(null)))
                .orElse(Buttons.NONE);
    }

    private Optional<Action> faultOf(TourSite site) {
        boolean isCommon = IntStream.range(0, TourSite.MEMBERS)
                        .mapToObj(site::fault)
                        .distinct()
                        .count()
                == 1;
        return site.fault(0)
                .filter(fault -> isCommon && (fault == Action.KILL || fault == Action.PAUSE))
                .or(() -> Optional.of(Action.CUT).filter(cut -> cutOff.contains(site)));
    }

    @Override
    public void applyToMember(Action action, String address) {
        TourSite site = siteOf(List.of(address)).orElseThrow();
        if (action == Action.HEAL && cutOff.contains(site)) {
            // Heal ends all cuts of the site, and its link can only be healed with a majority.
            apply(action, site);
        } else {
            site.apply(action, site.addresses().indexOf(address));
        }
    }

    @Override
    public void applyToSite(Action action, List<String> addresses) {
        apply(action, siteOf(addresses).orElseThrow());
    }

    /** A site that is cut off keeps working: only its link to the other site stops. */
    void apply(Action action, TourSite site) {
        site.applyToAll(action == Action.CUT ? Action.HEAL : action);
        if (action == Action.CUT) {
            cutOff.add(site);
            InterruptibleWait.await(site.client().shares().cut(SHARED));
        } else if (action == Action.HEAL && cutOff.contains(site)) {
            InterruptibleWait.await(site.client().shares().heal(SHARED));
            cutOff.remove(site);
        }
    }

    /** Ends all faults, and waits until both sites serve. */
    void heal() {
        sites.forEach(site -> apply(Action.HEAL, site));
    }

    private Optional<TourSite> siteOf(List<String> addresses) {
        return sites.stream()
                .filter(site -> !Collections.disjoint(site.addresses(), addresses))
                .findFirst();
    }

    /** Stops the members and deletes their data. It waits for members that are still starting. */
    @Override
    public void close() {
        closing = true;
        synchronized (this) {
            pulse.interrupt();
            sites.forEach(TourSite::close);
        }
    }
}
