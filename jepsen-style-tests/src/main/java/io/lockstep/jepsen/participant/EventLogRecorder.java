package io.lockstep.jepsen.participant;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.PromotionHistoryRewriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * Records all changes of a cluster that compacts its history, with one watch from the first revision for each member. A
 * watch moves to another member if its own has no leader. A fault must give the watches time to catch up before it
 * compacts. One thread drives the watches.
 *
 * <p>With two sites, each site has its own watches. If a site lacks old revisions because it was copied from the other
 * one, they come from the other site's watches.
 */
public final class EventLogRecorder implements AutoCloseable {
    private static final long TICK_MILLIS = 20;
    private static final WatchSpec EVERYTHING = new WatchSpec("", true, true, true, false);

    private final List<ManagedChannel> channels;
    private final List<ResumingWatcher> watchers = new ArrayList<>();
    private final int ofFirstSite;
    private final Supplier<PromotionHistoryRewriter> promotions;
    private final BackgroundThreadGroup background = new BackgroundThreadGroup();

    /** @param hosts the members' hosts, in order; empty to record nothing */
    public EventLogRecorder(List<String> hosts, int port) {
        this(hosts, hosts.size(), port, () -> new PromotionHistoryRewriter(List.of()));
    }

    /**
     * Records the changes of two sites.
     *
     * @param ofFirstSite how many of the hosts belong to the first site
     * @param promotions returns the promotions so far
     */
    public EventLogRecorder(
            List<String> hosts, int ofFirstSite, int port, Supplier<PromotionHistoryRewriter> promotions) {
        this.ofFirstSite = ofFirstSite;
        this.promotions = promotions;
        this.channels = WatchParticipant.connect(hosts, port);
        for (int member = 0; member < hosts.size(); member++) {
            boolean first = member < ofFirstSite;
            List<Channel> site = List.copyOf(
                    first ? channels.subList(0, ofFirstSite) : channels.subList(ofFirstSite, channels.size()));
            String name = "everything from n" + (member + 1);
            watchers.add(new ResumingWatcher(name, EVERYTHING, site, first ? member : member - ofFirstSite, 1, true));
        }
        background.repeat("chronicle", TICK_MILLIS, () -> watchers.forEach(ResumingWatcher::tick));
    }

    public boolean isEmpty() {
        return watchers.isEmpty();
    }

    /**
     * Waits until the watches have reached this revision, and returns the log of each watch that has missed nothing.
     *
     * @throws IllegalStateException if every watch has missed something
     */
    public List<EventLog> logs(long lastRevision, Duration timeout) {
        WatchParticipant.awaitRevision(watchers, lastRevision, timeout);
        return ofFirstSite < watchers.size() ? logsOfSites(lastRevision) : logsOfMembers(lastRevision);
    }

    /** Returns one log for each site. Revisions that a site lacks are taken from the other site. */
    private List<EventLog> logsOfSites(long lastRevision) {
        List<List<EventLog.Change>> told = watchers.stream()
                .map(watcher -> changes(watcher.record(lastRevision).told()))
                .toList();
        List<List<EventLog.Change>> secondFirst = new ArrayList<>(told);
        Collections.rotate(secondFirst, -ofFirstSite);
        PromotionHistoryRewriter known = promotions.get();
        return List.of(known.log(told, lastRevision), known.log(secondFirst, lastRevision));
    }

    private List<EventLog> logsOfMembers(long lastRevision) {
        List<EventLog> logs = watchers.stream()
                .filter(watcher -> watcher.next() > lastRevision)
                .map(watcher -> watcher.record(lastRevision).told())
                .filter(messages -> messages.stream().noneMatch(each -> each instanceof WatchMessage.Canceled))
                .map(messages -> new EventLog(changes(messages), lastRevision))
                .toList();
        if (logs.isEmpty()) {
            throw new IllegalStateException("no watch received all changes before they were compacted");
        }
        return logs;
    }

    private static List<EventLog.Change> changes(List<WatchMessage> all) {
        return all.stream()
                .filter(WatchMessage.Events.class::isInstance)
                .flatMap(message -> ((WatchMessage.Events) message).events().stream())
                .map(WatchMessage.ReceivedEvent::change)
                .toList();
    }

    @Override
    public void close() {
        background.stop();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
