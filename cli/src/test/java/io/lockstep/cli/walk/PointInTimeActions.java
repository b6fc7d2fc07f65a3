package io.lockstep.cli.walk;

import io.lockstep.cli.walk.Action.Outcome;
import io.lockstep.proto.time.TimestampFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Goes back to an earlier time: by the history, or by the archive. */
record PointInTimeActions(World world, Operator operator, DiskActions disks) {
    private static final String KEYS = "config/ --prefix";

    /** Returns a time that is later than all earlier writes, and earlier than all later ones. */
    static String now() {
        long millis = System.currentTimeMillis() + 1;
        Oracles.within(World.TIMEOUT, () -> System.currentTimeMillis() > millis);
        return TimestampFormat.of(millis);
    }

    private static Map<String, String> mistaken(WalkMachine at) {
        return at.live()
                .map(observed -> observed.values(key -> key.startsWith("config/")))
                .orElse(Map.of());
    }

    /** The operator first makes sure that the way back exists, since the keys are needed later. */
    Outcome undo(WalkMachine at, boolean fromArchive) {
        Map<String, String> before = mistaken(at);
        String undo = "undo " + KEYS + " --to " + now() + (fromArchive ? " --archive " + world.archiveOf(at) : "");
        if (before.isEmpty()
                || !world.clients.acceptsWrites(at)
                || !Oracles.within(
                        Oracles.UNREST,
                        () -> operator.kv(at, undo + " --dry-run").ok())) {
            return Outcome.UNCHANGED;
        }
        operator.insist(at, "del " + KEYS);
        if (fromArchive) {
            disks.compact(at);
        }
        operator.insist(at, undo + " --yes");
        if (!mistaken(at).equals(before)) {
            throw new Violation("O2 an undo does not bring the keys back", Oracles.difference(before, mistaken(at)));
        }
        return Outcome.CHANGED;
    }

    Outcome recover(WalkMachine at) {
        if (world.setup.isCluster()) {
            return Outcome.SKIPPED;
        }
        MachineObservation before = at.live().orElseThrow();
        String source = " --archive " + world.archiveOf(at) + " --at " + now();
        if (!Oracles.within(
                Oracles.UNREST,
                () -> operator.kv(at, "snapshot save " + world.newFile("at.db") + source)
                        .ok())) {
            return Outcome.UNCHANGED;
        }
        boolean atRest = at.live()
                .filter(observed -> observed.data().equals(before.data()))
                .isPresent();
        world.destroyDisk(at);
        operator.insist(at, "recover --config-file " + at.machine.settingsFile() + source + " --yes");
        world.start(at);
        return disks.restored(
                at,
                List.of(at),
                new WalkMachine.Backup(
                        world.archiveOf(at),
                        before.status().revision(),
                        Optional.of(before.data()).filter(data -> atRest)));
    }
}
