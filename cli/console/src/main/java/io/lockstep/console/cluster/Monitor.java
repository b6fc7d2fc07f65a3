package io.lockstep.console.cluster;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Endpoint;
import io.lockstep.console.cluster.Picture.SiteView;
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
 * Keeps a {@link Probe} for every member, builds a {@link Picture} in every round, and keeps the recent ones. Thread
 * safe.
 */
public final class Monitor implements AutoCloseable {
    private static final Duration HISTORY = Duration.ofMinutes(10);

    private final Plan plan;
    private final Rounds rounds;
    private final Thread thread = DaemonThreads.newThread(this::run, "console-monitor");

    /** Guarded by this, as are the fields below: the monitor's thread writes them, and the page's calls read them. */
    private final Map<Endpoint, Probe> probes = new LinkedHashMap<>();

    private final Deque<Moment> history = new ArrayDeque<>();
    private List<Roster> rosters = List.of();
    private boolean closed;

    /**
     * @param seeds the endpoints that the user gave
     * @param elsewhere how to connect to the sites that the seeds' sites know
     * @param names finds the name of the local site that has these endpoints
     */
    public record Plan(
            List<Endpoint> seeds, Access here, Access elsewhere, Function<List<Endpoint>, Optional<String>> names) {}

    /**
     * @param number counts the rounds
     * @param time seconds since 1970
     */
    public record Moment(int number, double time, Picture picture) {}

    public Monitor(Plan plan, Duration interval) {
        this.plan = plan;
        this.rounds = new Rounds(interval);
        paint();
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                rounds.awaitAnswers();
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
        Map<Endpoint, Sighting> sightings = new LinkedHashMap<>();
        probes.forEach((endpoint, probe) -> sightings.put(endpoint, probe.sighting()));
        rosters = Survey.of(plan.seeds(), sightings);
        Picture picture = new Painter(
                        rosters,
                        roster -> new Painter.Label(
                                plan.names().apply(roster.endpoints()),
                                access(roster).options()))
                .paint();
        history.add(new Moment(
                history.isEmpty() ? 1 : history.getLast().number() + 1, System.currentTimeMillis() / 1e3, picture));
        if (history.size() > HISTORY.dividedBy(rounds.interval())) {
            history.removeFirst();
        }
        placeProbes();
    }

    private Access access(Roster roster) {
        return roster.seeded() ? plan.here() : plan.elsewhere();
    }

    private void placeProbes() {
        Map<Endpoint, Access> wanted = new LinkedHashMap<>();
        plan.seeds().forEach(seed -> wanted.put(seed, plan.here()));
        rosters.forEach(roster -> roster.endpoints().forEach(endpoint -> wanted.putIfAbsent(endpoint, access(roster))));
        rosters.stream()
                .flatMap(roster -> roster.speaker().setup().neighbours().stream())
                .filter(site -> rosters.stream().anyMatch(roster -> !roster.seeded() && roster.is(site)))
                .forEach(site -> site.endpoints().forEach(endpoint -> wanted.putIfAbsent(endpoint, plan.elsewhere())));
        probes.entrySet().stream()
                .filter(each -> !wanted.containsKey(each.getKey()))
                .forEach(each -> each.getValue().close());
        probes.keySet().retainAll(wanted.keySet());
        wanted.forEach(
                (endpoint, access) -> probes.computeIfAbsent(endpoint, unused -> new Probe(endpoint, access, rounds)));
    }

    /** Returns the moments after the one with this number, oldest first. */
    public synchronized List<Moment> after(long number) {
        return history.stream().filter(moment -> moment.number() > number).toList();
    }

    public synchronized Picture picture() {
        return history.getLast().picture();
    }

    /** Returns the best-informed member of the site: its leader, if that answers. */
    public synchronized Target speakerOf(String siteId) {
        Roster site = rosters.stream()
                .filter(roster -> roster.id().equals(siteId))
                .findFirst()
                .orElseThrow(() -> gone("site"));
        return at(Survey.address(site.speaker().endpoint()));
    }

    /** Returns the member at this address. The console calls no address that is not in the picture. */
    public synchronized Target at(String address) {

        return probes.entrySet().stream()
                .filter(each -> Survey.address(each.getKey()).equals(address))
                .findFirst()
                .orElseThrow(() -> gone("member"))
                .getValue()
                .target(nameAt(address));
    }

    private String nameAt(String address) {
        List<SiteView> sites = picture().sites();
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
        probes.values().forEach(Probe::close);
    }
}
