package io.lockstep.cli.walk;

import io.lockstep.cli.walk.Action.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs one walk after the other in one set-up. It builds the set-up once, with a backup and a copy of each disk and some
 * writes after those. Each walk then starts from copies of these disks.
 */
final class Walker implements AutoCloseable {
    private static final int MAX_ADVISED_COMMANDS = 6;

    /** A machine at the end of the set-up. */
    private record Start(WalkMachine place, Path disk, WalkMachine.Image image, WalkMachine.Backup backup) {}

    private final World world;
    private final Operator operator;
    private final Path kept;
    private final List<Start> starts = new ArrayList<>();
    private final List<Step> taken = new ArrayList<>();
    private Oracles oracles;
    private Ledger firstLedger = new Ledger();
    private @Nullable RoamingClient roaming;

    Walker(Setup setup, Path folder) throws IOException {
        world = new World(setup, folder);
        operator = new Operator(world);
        oracles = new Oracles(world);
        kept = folder.resolve("set-up");
    }

    Setup setup() {
        return world.setup;
    }

    World world() {
        return world;
    }

    DiskActions disks() {
        return new DiskActions(world, operator, oracles);
    }

    PointInTimeActions past() {
        return new PointInTimeActions(world, operator, disks());
    }

    TimeLookupActions moments() {
        return new TimeLookupActions(world, operator, oracles);
    }

    MemberActions members() {
        return new MemberActions(world, operator, oracles);
    }

    SiteActions sites() {
        return new SiteActions(world, operator, oracles);
    }

    /** A walker whose set-up has failed is of no more use, which a violation would not say. */
    private void buildOrBreak() throws IOException {
        try {
            build();
        } catch (Violation early) {
            throw new IllegalStateException("the set-up fails", early);
        }
    }

    private void build() throws IOException {
        WalkMachine a = world.place("a");
        world.places.forEach(world::start);
        for (WalkMachine place : world.setup.isCluster() ? List.of(a) : world.places) {
            operator.insist(place, "endpoint health");
            disks().enableAuth(place);
        }
        world.locked(world.clients.begin(a));
        oracles.settle();
        if (world.setup.shares()) {
            operator.insist(a, SiteActions.shareCommand(a, world.place("b")));
        }
        for (String name : world.setup.standbys()) {
            operator.insist(world.place(name), sites().followCommand(world.place(name)));
        }
        awaitRest();
        write();
        write();
        for (WalkMachine place : world.places) {
            disks().backUp(place);
            disks().copy(place);
            awaitRest();
        }
        write();
        awaitRest();
        world.places.forEach(WalkMachine::powerOff);
        Files.move(world.desk(), kept);
        for (WalkMachine place : world.places) {
            WalkMachine.Backup backup = Objects.requireNonNull(place.backup);
            Start start = new Start(
                    place,
                    kept.resolve(place.name),
                    new WalkMachine.Image(kept.resolve(place.image.folder().getFileName()), place.history),
                    new WalkMachine.Backup(
                            kept.resolve(backup.file().getFileName()), backup.revision(), backup.data()));
            Folders.copy(place.disk(), start.disk());
            starts.add(start);
        }
        firstLedger = world.ledger;
    }

    private void awaitRest() {
        if (!Oracles.within(World.TIMEOUT.multipliedBy(2), oracles::isAtRest)) {
            throw new IllegalStateException("the set-up does not come to rest: " + oracles.unrest());
        }
        oracles.settle();
    }

    /** Begins a walk. */
    void begin() throws IOException {
        stop();
        taken.clear();
        if (starts.isEmpty()) {
            buildOrBreak();
        }
        world.places.forEach(world::moveDataAway);
        world.reset(firstLedger.copy());
        for (Start start : starts) {
            WalkMachine place = start.place();
            Folders.copy(start.disk(), place.disk());
            place.image = start.image();
            place.backup = start.backup();
            place.history = start.image().history();
        }
        oracles = new Oracles(world);
        world.places.forEach(WalkMachine::start);
        awaitRest();
        if (world.setup.isCluster()) {
            makeLeader(world.place("a"));
        }
        roaming = new RoamingClient(world);
        roaming.write(world.places);
        oracles.settle();
    }

    private void makeLeader(WalkMachine wanted) {
        Oracles.within(World.TIMEOUT, () -> {
            for (WalkMachine place : world.others(wanted)) {
                if (place.node().isLeader()) {
                    operator.kv(
                            place,
                            "move-leader " + Long.toHexString(wanted.node().memberId()));
                }
            }
            return wanted.node().isLeader();
        });
    }

    /** Takes a step, lets the clients write if it has changed something, and asks the oracles. */
    Outcome take(Step step) {
        WalkMachine at = world.place(step.at());
        if (!step.action().appliesAt(at)) {
            return Outcome.SKIPPED;
        }
        taken.add(step);
        world.log("## " + step);
        if (world.places.stream().anyMatch(place -> place.leads() && world.setup.belongsToA(place.name))) {
            roaming.startAddition();
        }
        Outcome outcome = step.action().run(this, at);
        roaming.finishAddition();
        if (outcome == Outcome.SKIPPED) {
            taken.remove(taken.size() - 1);
            world.unlog("## " + step);
        } else if (outcome == Outcome.CHANGED) {
            oracles.settle();
            write();
            disks().retryRefusedStarts();
        }
        return outcome;
    }

    private void write() {
        List<WalkMachine> accepted = world.clients.writeEverywhere();
        requireOneLeader(accepted);
        if (roaming != null) {
            roaming.write(accepted);
        }
        oracles.settle();
        if (roaming != null) {
            roaming.findMissedEvent().ifPresent(violation -> {
                throw violation;
            });
        }
    }

    /** O4: with a site lease, two sites of one history never accept writes, even if they can't reach each other. */
    private void requireOneLeader(List<WalkMachine> accepted) {
        if (world.isLeaseHeld()
                && accepted.stream().map(place -> place.history).distinct().count() < accepted.size()) {
            throw new Violation("O4 two sites accept writes despite the site lease", accepted.toString());
        }
    }

    /** O5: the site at which commands were refused is the same after a restart. */
    void restartUnchanged(String name) {
        WalkMachine at = world.place(name);
        if (world.setup.isCluster() || at.live().isEmpty()) {
            return;
        }
        String before = at.live().orElseThrow().standing();
        world.crash(at);
        world.start(at);
        oracles.settle();
        String after = at.live().map(MachineObservation::standing).orElse("stopped");
        if (!after.equals(before)) {
            throw new Violation("O5 a site has changed with its restart", "before: " + before + "; after: " + after);
        }
    }

    /** Ends a walk: the network and all machines come back, and the operator ends an outage if there is one. */
    void end() {
        world.log("## the end");
        boolean changed = disks().healNetwork() == Outcome.CHANGED;
        for (WalkMachine place : world.places) {
            if (place.retriesForce) {
                place.dropForce();
            }
            changed |= !place.runs() && world.start(place).isEmpty();
        }
        if (changed) {
            oracles.settle();
        }
        if (endOutage() || changed) {
            write();
        }
    }

    /** O7: if no site accepts writes, the advice ends that. Returns whether there was an outage. */
    private boolean endOutage() {
        int commands = 0;
        boolean outage = false;
        long deadline = System.nanoTime() + World.TIMEOUT.toNanos();
        while (world.places.stream().noneMatch(world.clients::acceptsWrites)) {
            if (commands >= MAX_ADVISED_COMMANDS || System.nanoTime() - deadline > 0) {
                throw new Violation(
                        "O7 no site accepts writes, and the advice does not end that", commands + " commands");
            }
            outage = true;
            commands += treatOutage(MAX_ADVISED_COMMANDS - commands);
            Oracles.within(Oracles.UNREST, () -> {
                oracles.settle();
                return world.places.stream().anyMatch(world.clients::acceptsProbe);
            });
        }
        return outage;
    }

    private int treatOutage(int most) {
        if (world.wasFilled) {
            // recovery.md, "A disk is full"
            world.running().forEach(disks()::disarm);
            if (world.places.stream().anyMatch(world.clients::acceptsProbe)) {
                return 1;
            }
        }
        if (world.setup.isCluster()) {
            return members().recoverAll() == Outcome.CHANGED ? 1 : 0;
        }
        for (WalkMachine place : world.running()) {
            int commands = operator.obey(place, most).size();
            if (commands > 0) {
                return commands;
            }
        }
        return 0;
    }

    /** The steps of this walk that did apply. */
    List<Step> taken() {
        return List.copyOf(taken);
    }

    String transcript() {
        return world.transcript();
    }

    private void stop() {
        if (roaming != null) {
            roaming.close();
            roaming = null;
        }
        world.places.forEach(WalkMachine::powerOff);
    }

    @Override
    public void close() {
        stop();
        world.close();
    }
}
