package io.lockstep.console.cluster;

import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Endpoint;
import io.lockstep.console.cluster.ClusterView.SiteView;
import io.lockstep.node.base.loops.DaemonThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps a {@link StatusPoller} for every member, builds a {@link ClusterView} in every round, and keeps the recent ones. Thread
 * safe.
 */
public final class ClusterMonitor implements AutoCloseable {
    private static final Duration HISTORY = Duration.ofMinutes(10);

    private final Config config;
    private final PollSchedule schedule;
    private final Thread thread = DaemonThreads.newThread(this::run, "console-monitor");

    /** Guarded by this, as are the fields below: the monitor's thread writes them, and the page's calls read them. */
    private final Map<Endpoint, StatusPoller> probes = new LinkedHashMap<>();

    private final Deque<ViewSample> history = new ArrayDeque<>();
    private List<SiteMembers> membersBySite = List.of();
    private boolean closed;

    /**
     * @param seeds the endpoints that the user gave
     * @param elsewhere how to connect to the sites that the seeds' sites know
     * @param localSite finds the local site that has these endpoints
     */
    public record Config(
            List<Endpoint> seeds,
            MemberClientFactory here,
            MemberClientFactory elsewhere,
            Function<List<Endpoint>, Optional<LocalSite>> localSite) {}

    /**
     * @param number counts the rounds
     * @param time seconds since 1970
     */
    public record ViewSample(int number, double time, ClusterView picture) {}

    public ClusterMonitor(Config config, Duration interval) {
        this.config = config;
        this.schedule = new PollSchedule(interval);
        paint();
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                schedule.awaitResponses();
                paint();
            }
        } catch (InterruptedException ended) {
            // The monitor is closed.
        }
    }

    private synchronized void paint() {
        if (closed) {
            return;
        }
        Map<Endpoint, PolledStatus> statuses = new LinkedHashMap<>();
        probes.forEach((endpoint, poller) -> statuses.put(endpoint, poller.polled()));
        membersBySite = SiteDiscovery.of(config.seeds(), statuses);
        ClusterView view = new ClusterViewBuilder(
                        membersBySite,
                        siteMembers -> new ClusterViewBuilder.Label(
                                config.localSite().apply(siteMembers.endpoints()),
                                clientFactory(siteMembers).options()))
                .build();
        history.add(new ViewSample(
                history.isEmpty() ? 1 : history.getLast().number() + 1, System.currentTimeMillis() / 1e3, view));
        if (history.size() > HISTORY.dividedBy(schedule.interval())) {
            history.removeFirst();
        }
        placeProbes();
    }

    private MemberClientFactory clientFactory(SiteMembers siteMembers) {
        return siteMembers.seeded() ? config.here() : config.elsewhere();
    }

    private void placeProbes() {
        Map<Endpoint, MemberClientFactory> wanted = new LinkedHashMap<>();
        config.seeds().forEach(seed -> wanted.put(seed, config.here()));
        membersBySite.forEach(siteMembers ->
                siteMembers.endpoints().forEach(endpoint -> wanted.putIfAbsent(endpoint, clientFactory(siteMembers))));
        membersBySite.stream()
                .flatMap(siteMembers -> siteMembers.bestInformed().setup().neighbours().stream())
                .filter(site -> membersBySite.stream()
                        .anyMatch(siteMembers -> !siteMembers.seeded() && siteMembers.matches(site)))
                .forEach(
                        site -> site.endpoints().forEach(endpoint -> wanted.putIfAbsent(endpoint, config.elsewhere())));
        probes.entrySet().stream()
                .filter(each -> !wanted.containsKey(each.getKey()))
                .forEach(each -> each.getValue().close());
        probes.keySet().retainAll(wanted.keySet());
        wanted.forEach((endpoint, clients) ->
                probes.computeIfAbsent(endpoint, _ -> new StatusPoller(endpoint, clients, schedule)));
    }

    /** Returns the samples after the one with this number, oldest first. */
    public synchronized List<ViewSample> samplesAfter(long number) {
        return history.stream().filter(moment -> moment.number() > number).toList();
    }

    public synchronized ClusterView view() {
        return history.getLast().picture();
    }

    /** Returns the best-informed member of the site: its leader, if that answers. */
    public synchronized SingleMemberClient bestInformedMember(String siteId) {
        SiteMembers site = membersBySite.stream()
                .filter(siteMembers -> siteMembers.id().equals(siteId))
                .findFirst()
                .orElseThrow(() -> gone("site"));
        return memberAt(SiteDiscovery.address(site.bestInformed().endpoint()));
    }

    /** Returns the member at this address. The console calls no address that is not in the cluster view. */
    public synchronized SingleMemberClient memberAt(String address) {

        return probes.entrySet().stream()
                .filter(each -> SiteDiscovery.address(each.getKey()).equals(address))
                .findFirst()
                .orElseThrow(() -> gone("member"))
                .getValue()
                .memberClient(nameAt(address));
    }

    private String nameAt(String address) {
        List<SiteView> sites = view().sites();
        return sites.stream()
                .flatMap(site -> site.members().stream()
                        .filter(member -> member.address().equals(address))
                        .map(member -> (sites.size() > 1 ? site.name() + "/" : "") + member.name()))
                .findFirst()
                .orElse(address);
    }

    private static CommandFailed gone(String what) {
        return new CommandFailed("the console has no address of this " + what + ": choose another one");
    }

    @Override
    public synchronized void close() {
        closed = true;
        thread.interrupt();
        probes.values().forEach(StatusPoller::close);
    }
}
