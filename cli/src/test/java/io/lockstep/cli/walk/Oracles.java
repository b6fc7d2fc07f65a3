package io.lockstep.cli.walk;

import static org.awaitility.Awaitility.await;

import io.lockstep.client.ClientException;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Waits until a step has settled, and judges what the machines show then. Sites learn of each other with a delay, so
 * something counts as a violation only if it lasts for {@link World#TIMEOUT}. A slow machine thus delays a walk, but
 * does not fail it.
 */
final class Oracles {
    /** How long the walk waits for a link or an election that may never come. Links retry within 5 s. */
    static final Duration UNREST = Duration.ofSeconds(6);

    private static final Duration FIRST_POLL = Duration.ofMillis(10);
    private static final Duration LONGEST_POLL = Duration.ofMillis(400);

    private final World world;

    /** What the walk has waited for in vain, and does not wait for again. */
    private Set<String> stuck = Set.of();

    private Set<String> unrest = Set.of();
    private List<Violation> found = List.of();

    Oracles(World world) {
        this.world = world;
    }

    /** Polls at growing intervals, and returns whether the condition came to hold. */
    static boolean within(Duration limit, Callable<Boolean> condition) {
        try {
            await().atMost(limit)
                    .pollDelay(Duration.ZERO)
                    .pollInterval((count, last) -> min(FIRST_POLL.multipliedBy((long) count * count), LONGEST_POLL))
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .until(condition);
            return true;
        } catch (ConditionTimeoutException late) {
            return false;
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** @throws Violation if one lasts */
    void settle() {
        within(UNREST, () -> observeAll() && stuck.containsAll(unrest));
        stuck = unrest;
        if (!found.isEmpty() && !within(World.TIMEOUT, this::observeAll) && !found.isEmpty()) {
            throw found.get(0);
        }
        for (WalkMachine place : world.running()) {
            place.live().ifPresent(observed -> world.ledger.settled(place, observed));
            if (place.live().filter(MachineObservation::isCaughtUp).isPresent()) {
                world.sourceOf(place).ifPresent(source -> place.history = source.history);
            }
        }
    }

    /** Looks at the machines again and again, until the condition holds or the time is over. */
    boolean comesToHold(BooleanSupplier condition) {
        return within(World.TIMEOUT, () -> {
            observeAll();
            return condition.getAsBoolean();
        });
    }

    /** Whether every election is over and every link works. */
    boolean isAtRest() {
        return observeAll() && unrest.isEmpty();
    }

    /** Returns the rules that are broken right now, without waiting. */
    List<String> brokenRules() {
        observeAll();
        return found.stream().map(Violation::rule).toList();
    }

    String unrest() {
        return unrest + " " + found + " "
                + world.places.stream()
                        .flatMap(place -> place.live().stream())
                        .map(MachineObservation::status)
                        .toList();
    }

    /** Looks at all machines, and returns whether the oracles are content. */
    private boolean observeAll() {
        unrest = new HashSet<>();
        found = new ArrayList<>();
        world.places.forEach(this::observeMachine);
        world.ledger.findLost(world.places, world.savedLists()).ifPresent(found::add);
        for (WalkMachine place : world.places) {
            place.live().ifPresent(observed -> judge(place, observed));
        }
        return found.isEmpty();
    }

    private void observeMachine(WalkMachine place) {
        place.endIfFatal().ifPresent(why -> world.note(place + " stops: " + why));
        try {
            if (place.runs()) {
                place.observeAgain();
            }
        } catch (ClientException | CompletionException silent) {
            unrest.add(place + " does not answer");
            world.note(place + " does not answer: " + silent.getMessage());
        }
    }

    private void judge(WalkMachine place, MachineObservation observed) {
        // consistency.md: after a crash, stale reads "can show an older state than before, until it has a leader".
        if (place.hasLeader() || !world.ledger.isBehindItself(place, observed)) {
            world.ledger.findReturned(place, observed).ifPresent(found::add);
        }
        RoamingClient.findCountedTwice(place, observed).ifPresent(found::add);
        if (world.setup.isCluster()) {
            judgeMember(place);
            return;
        }
        if (!place.node().isLeader()) {
            unrest.add(place + " is starting");
        }
        if (observed.follows()) {
            world.sourceOf(place).ifPresent(source -> judgeStandby(place, observed, source));
        }
        observed.peers().forEach(peer -> world.place(peer.site()).ifPresent(other -> judgePeer(place, peer, other)));
        world.others(place).forEach(other -> judgeLeaders(place, other));
    }

    /** O2: a member has the keys of its leader. */
    private void judgeMember(WalkMachine member) {
        List<WalkMachine> reached = world.others(member).stream()
                .filter(other -> world.reach(member, other))
                .toList();
        Optional<WalkMachine> leader = reached.stream()
                .filter(other -> other.leads()
                        && other.node().memberId() == member.node().leaderId())
                .findFirst();
        if (leader.isEmpty() && !member.node().isLeader() && !reached.isEmpty()) {
            unrest.add(member + " has no leader");
        }
        leader.ifPresent(
                other -> compare("O2 a member differs from its leader", member, other, MachineObservation::keys));
    }

    /** O2: a standby that is "0 behind" has exactly the keys of its source. */
    private void judgeStandby(WalkMachine standby, MachineObservation observed, WalkMachine source) {
        if (!world.reach(standby, source) || !source.leads()) {
            return;
        }
        if (!observed.isCaughtUp()) {
            unrest.add(standby + " does not follow " + source);
            return;
        }
        compare("O2 a standby is 0 behind, but differs from its source", standby, source, MachineObservation::keys);
        if (!isAmong(standby, source.live().orElseThrow().status().standbys())) {
            unrest.add(source + " does not know " + standby);
        }
    }

    private boolean lists(WalkMachine one, WalkMachine other) {
        SiteStatus status = one.live().orElseThrow().status();
        return isAmong(other, status.standbys()) || isAmong(other, status.others());
    }

    private boolean isAmong(WalkMachine place, List<Site> sites) {
        return sites.stream().anyMatch(site -> world.place(site).equals(Optional.of(place)));
    }

    /** O2: a site whose link works, and its peer, come to have the same keys and conflicts. */
    private void judgePeer(WalkMachine site, SharedPrefix.Peer peer, WalkMachine other) {
        if (!world.reach(site, other) || !other.leads() || peer.cut() || peer.stopped()) {
            return;
        }
        if (!peer.works()) {
            unrest.add(site + " has no link to " + other);
            return;
        }
        String rule = "O2 a link works, but the peers differ";
        compare(rule, site, other, observed -> observed.values(key -> key.startsWith(Clients.SHARED)));
        if (other.live().orElseThrow().status().problem().isEmpty()
                && site.live().orElseThrow().status().problem().isEmpty()) {
            compare(rule, site, other, observed -> Map.of("conflicts", observed.conflicts()));
        }
    }

    /** O4: of two sites with one history that reach each other, one stops accepting writes. */
    private void judgeLeaders(WalkMachine one, WalkMachine other) {
        if (world.reach(one, other) && one.leads() && other.leads() && lists(one, other)) {
            unrest.add(one + " may still stop " + other + ", or give way to it");
        }
        if (one.name.compareTo(other.name) < 0
                && one.history.equals(other.history)
                && world.reach(one, other)
                && one.leads()
                && other.leads()
                && world.clients.acceptsProbe(one)
                && world.clients.acceptsProbe(other)) {
            found.add(new Violation("O4 two sites of one history accept writes", one + " and " + other));
        }
    }

    private void compare(
            String rule, WalkMachine one, WalkMachine other, Function<MachineObservation, Map<String, ?>> part) {
        Map<String, ?> here = part.apply(one.live().orElseThrow());
        Map<String, ?> there = part.apply(other.live().orElseThrow());
        if (!here.equals(there)) {
            found.add(new Violation(rule, one + " / " + other + ": " + difference(here, there)));
        }
    }

    static String difference(Map<String, ?> one, Map<String, ?> other) {
        Set<String> keys = new TreeSet<>(one.keySet());
        keys.addAll(other.keySet());
        return keys.stream()
                .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                .map(key -> key + ": " + one.get(key) + " / " + other.get(key))
                .limit(5)
                .toList()
                .toString();
    }
}
