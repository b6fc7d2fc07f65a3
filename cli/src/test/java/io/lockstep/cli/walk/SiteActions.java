package io.lockstep.cli.walk;

import static io.lockstep.cli.walk.Action.Outcome.CHANGED;
import static io.lockstep.cli.walk.Action.Outcome.SKIPPED;
import static io.lockstep.cli.walk.Action.Outcome.UNCHANGED;

import io.lockstep.cli.walk.Action.Outcome;
import io.lockstep.cli.walk.Operator.Said;
import io.lockstep.client.SharedPrefix;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What an operator does to sites: to their roles, and to the prefix that they share. */
record SiteActions(World world, Operator operator, Oracles oracles) {
    /**
     * A command that says this was not refused, but has stopped half-way. sites.md: "If the command fails half-way, run
     * it again". The help of share: "If it is interrupted, repeat it"; of unshare: "If one of them can't be notified, the
     * exit code is 1"; on heal: "The exit code is 1 if that has not happened in time".
     */
    private static final Pattern HALF_WAY =
            Pattern.compile("(?i)repeat (the|this|it)|still waits for|is healed at this site, but");

    Outcome cutNetwork() {
        if (world.isCut()) {
            return SKIPPED;
        }
        world.cutNetwork();
        return CHANGED;
    }

    /** Runs a command. O5: if it is refused, the site stays as it was. */
    Outcome change(WalkMachine at, String command) {
        List<String> before = roles();
        String standing = at.live().orElseThrow().standing();
        Said said = operator.kv(at, command);
        oracles.settle();
        String now = at.live().map(MachineObservation::standing).orElse("stopped");
        if (!said.ok() && !HALF_WAY.matcher(said.text()).find() && !now.equals(standing)) {
            throw new Violation("O5 a refused command has changed a site", "before: " + standing + "; after: " + now);
        }
        Optional<String> replay = said.advice().stream()
                .filter(advice -> said.ok() && advice.startsWith("site replay"))
                .filter(advice -> isFirstReplay(savedList(advice.split(" ", -1)[2])))
                .findFirst();
        replay.ifPresent(advice -> operator.kv(at, advice));
        return replay.isEmpty() && roles().equals(before) && now.equals(standing) ? UNCHANGED : CHANGED;
    }

    private String savedList(String file) {
        try {
            return Files.readString(world.desk().resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * sites.md, on replay: "You can rerun the command after an interruption, but not later, nor with a longer list of the
     * same changes".
     */
    private boolean isFirstReplay(String list) {
        List<String> changes =
                list.lines().filter(line -> line.startsWith("{\"revision\"")).toList();
        return Collections.disjoint(world.replayed, changes) && world.replayed.addAll(changes);
    }

    /** Describes who follows whom and who shares with whom, to see whether a command had an effect. */
    private List<String> roles() {
        return world.places.stream()
                .flatMap(place -> place.live().stream())
                .map(observed -> List.of(
                                observed.status().role(),
                                observed.status().source(),
                                observed.status().standbys(),
                                observed.status().others(),
                                observed.status().timeline(),
                                observed.isCaughtUp(),
                                observed.shares().stream()
                                        .map(share -> share.progress().origin())
                                        .toList(),
                                observed.peers().stream()
                                        .map(peer -> peer.name() + peer.works())
                                        .toList())
                        .toString())
                .toList();
    }

    Outcome obey(WalkMachine at) {
        MachineObservation observed = at.live().orElseThrow();
        boolean isWell = observed.status().problem().isEmpty()
                && (observed.leads() || observed.isCaughtUp())
                && observed.peers().stream().allMatch(SharedPrefix.Peer::works);
        if (isWell || world.isCut()) {
            return SKIPPED;
        }
        return operator.obey(at, 3).isEmpty() ? UNCHANGED : CHANGED;
    }

    Outcome follow(WalkMachine at) {
        return change(at, followCommand(at));
    }

    String followCommand(WalkMachine at) {
        return "site follow " + world.leadingSiteFor(at).address() + (world.setup.users() ? " --with-users" : "");
    }

    Outcome followByForce(WalkMachine at) {
        return change(at, followCommand(at) + " --force --yes --save " + world.newFile("lost.jsonl"));
    }

    /** O2: after a switch, the new leading site has all keys of the old one. */
    Outcome takeOver(WalkMachine at) {
        Optional<Map<String, String>> owed = world.sourceOf(at)
                .filter(source -> source.leads() && at.live().orElseThrow().follows())
                .flatMap(WalkMachine::live)
                .map(observed -> observed.values(key -> key.startsWith(Clients.OWN)));
        Outcome outcome = change(at, "site switch --wait 5s");
        if (at.leads() && owed.isPresent()) {
            Map<String, String> now = at.live().orElseThrow().values(key -> key.startsWith(Clients.OWN));
            if (!now.equals(owed.get())) {
                throw new Violation("O2 a switch has lost writes", Oracles.difference(owed.get(), now));
            }
        }
        return outcome;
    }

    Outcome failOver(WalkMachine at) {
        Optional<WalkMachine> source = world.sourceOf(at).filter(WalkMachine::leads);
        if (source.isEmpty() || !at.live().orElseThrow().follows()) {
            return SKIPPED;
        }
        world.crash(at);
        world.clients.writeEverywhere();
        oracles.settle();
        world.crash(source.get());
        world.start(at);
        oracles.settle();
        world.clients.writeEverywhere();
        operator.kv(at, "site promote --yes");
        return CHANGED;
    }

    Outcome rejoin(WalkMachine at) {
        if (at.retriesForce) {
            return SKIPPED;
        }
        boolean wasStopped = !at.runs();
        if (wasStopped) {
            world.start(at);
            oracles.settle();
        }
        Said said = operator.kv(at, "recover --endpoints " + at.localAddress() + " --yes");
        return wasStopped || said.text().contains("has taken over") ? CHANGED : UNCHANGED;
    }

    Outcome replay(WalkMachine at) {
        WalkMachine leader = world.leadingSiteFor(at);
        Said lost = operator.kv(at, "site lost");
        String changes =
                lost.text().lines().filter(line -> line.startsWith("{")).collect(Collectors.joining("\n"));
        if (!lost.ok() || changes.isEmpty() || !leader.leads() || !isFirstReplay(changes)) {
            return UNCHANGED;
        }
        try {
            operator.kv(leader, "site replay " + Files.writeString(world.newFile("lost.jsonl"), changes + "\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return CHANGED;
    }

    Outcome forget(WalkMachine at) {
        MachineObservation observed = at.live().orElseThrow();
        return Stream.concat(observed.status().standbys().stream(), observed.status().others().stream())
                .flatMap(site -> world.place(site).stream())
                .min(Comparator.comparing(WalkMachine::runs))
                .map(other -> change(at, "site forget " + other.address()))
                .orElse(SKIPPED);
    }

    Outcome share(WalkMachine at, String options) {
        WalkMachine other = world.peerFor(at);
        return other.runs() ? change(at, shareCommand(at, other) + " --wait 5s" + options) : SKIPPED;
    }

    /** A site keeps the name that it has, which after a switch may be that of another machine. */
    static String shareCommand(WalkMachine at, WalkMachine other) {
        return "site share " + Clients.SHARED + " --with " + other.address() + " --conflicts keep"
                + (hasName(at) ? "" : " --name " + at)
                + (hasName(other) ? "" : " --their-name " + other);
    }

    private static boolean hasName(WalkMachine place) {
        return place.seen().filter(observed -> !observed.shares().isEmpty()).isPresent();
    }

    Outcome unshare(WalkMachine at, String options) {
        return change(at, "site unshare " + Clients.SHARED + options);
    }

    Outcome expel(WalkMachine at) {
        return at.live().orElseThrow().peers().stream()
                .min(Comparator.comparing(SharedPrefix.Peer::works))
                .map(peer -> unshare(at, " --peer " + peer.name()))
                .orElse(SKIPPED);
    }
}
