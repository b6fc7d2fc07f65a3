package io.lockstep.jepsen.participant;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.lockstep.harness.process.Pause;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Promotions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * The history of a cluster that forgets its own: watches from the beginning tell it, each from another member as long as that
 * one has a leader. Compactions must leave them the time to hear of everything. One thread drives the watches.
 *
 * <p>Of two sites each has its watches: one that has forgotten something, as it was a copy of the other, has it from the other's.
 */
public final class Chronicle implements AutoCloseable {
    private static final long TICK_MILLIS = 20;
    private static final WatchSpec EVERYTHING = new WatchSpec("", true, true, true, false);

    private final List<ManagedChannel> channels;
    private final List<Watcher> watchers = new ArrayList<>();
    private final int ofFirstSite;
    private final Supplier<Promotions> promotions;
    private final Thread thread = new Thread(this::drive, "chronicle");
    private volatile boolean closed; // the owner to the driving thread

    /** @param hosts of the members, in order; none: there is nothing to note */
    public Chronicle(List<String> hosts, int port) {
        this(hosts, hosts.size(), port, () -> new Promotions(List.of()));
    }

    /**
     * The same of two sites.
     *
     * @param ofFirstSite how many of the hosts are
     * @param promotions so far
     */
    public Chronicle(List<String> hosts, int ofFirstSite, int port, Supplier<Promotions> promotions) {
        this.ofFirstSite = ofFirstSite;
        this.promotions = promotions;
        this.channels = Watchers.connect(hosts, port);
        for (int member = 0; member < hosts.size(); member++) {
            boolean first = member < ofFirstSite;
            List<Channel> site = List.copyOf(
                    first ? channels.subList(0, ofFirstSite) : channels.subList(ofFirstSite, channels.size()));
            String name = "everything from n" + (member + 1);
            watchers.add(new Watcher(name, EVERYTHING, site, first ? member : member - ofFirstSite, 1, true));
        }
        thread.setDaemon(true);
        thread.start();
    }

    private void drive() {
        while (!closed) {
            Pause.millis(TICK_MILLIS);
            watchers.forEach(Watcher::tick);
        }
    }

    public boolean isEmpty() {
        return watchers.isEmpty();
    }

    /**
     * What each watch was told up to the last revision, which it may still have to; without those that missed something.
     *
     * @throws IllegalStateException if all did
     */
    public List<EventLog> logs(long lastRevision, Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        while (watchers.stream().anyMatch(watcher -> watcher.next() <= lastRevision)
                && System.nanoTime() - deadline < 0) {
            Pause.millis(TICK_MILLIS);
        }
        return ofFirstSite < watchers.size() ? logsOfSites(lastRevision) : logsOfMembers(lastRevision);
    }

    /** One for each site. What it has forgotten is from the other one. */
    private List<EventLog> logsOfSites(long lastRevision) {
        List<List<EventLog.Change>> told = watchers.stream()
                .map(watcher -> changes(watcher.record(lastRevision).told()))
                .toList();
        List<List<EventLog.Change>> secondFirst = new ArrayList<>(told);
        Collections.rotate(secondFirst, -ofFirstSite);
        Promotions known = promotions.get();
        return List.of(known.log(told, lastRevision), known.log(secondFirst, lastRevision));
    }

    private List<EventLog> logsOfMembers(long lastRevision) {
        List<EventLog> logs = watchers.stream()
                .filter(watcher -> watcher.next() > lastRevision)
                .map(watcher -> watcher.record(lastRevision).told())
                .filter(told -> told.stream().noneMatch(each -> each instanceof Told.Canceled))
                .map(told -> new EventLog(changes(told), lastRevision))
                .toList();
        if (logs.isEmpty()) {
            throw new IllegalStateException("no watch was told of everything before it was forgotten");
        }
        return logs;
    }

    private static List<EventLog.Change> changes(List<Told> all) {
        return all.stream()
                .filter(Told.Events.class::isInstance)
                .flatMap(told -> ((Told.Events) told).events().stream())
                .map(Told.Seen::change)
                .toList();
    }

    @Override
    public void close() {
        closed = true;
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
