package io.lockstep.cli.walk;

import static io.lockstep.cli.walk.Action.Outcome.CHANGED;
import static io.lockstep.cli.walk.Action.Outcome.SKIPPED;
import static io.lockstep.cli.walk.Action.Outcome.UNCHANGED;

import io.grpc.StatusRuntimeException;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.cli.walk.Action.Outcome;
import io.lockstep.node.NodeStartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** What can happen to the process and the disk of any machine. */
record DiskActions(World world, Operator operator, Oracles oracles) {
    private static final long BUMP = 1_000_000_000;

    Outcome crash(WalkMachine at) {
        world.crash(at);
        return CHANGED;
    }

    Outcome start(WalkMachine at) {
        if (at.retriesForce) {
            return SKIPPED;
        }
        return world.start(at).isEmpty() ? CHANGED : UNCHANGED;
    }

    Outcome healNetwork() {
        if (!world.isCut()) {
            return SKIPPED;
        }
        world.note("the network works again");
        world.healNetwork();
        return CHANGED;
    }

    Outcome copy(WalkMachine at) {
        world.crash(at);
        at.image = new WalkMachine.Image(world.newFile("image"), at.history);
        Folders.copy(at.disk(), at.image.folder());
        world.note("the disk of " + at + " is copied");
        world.start(at);
        return CHANGED;
    }

    /** recovery.md: "never put an older copy of a data directory in its place: the member would forget writes". */
    Outcome setBack(WalkMachine at) {
        world.destroyDisk(at);
        forgetPromises(at);
        Folders.copy(at.image.folder(), at.disk());
        at.history = at.image.history();
        world.note(at + " gets the copy of its disk");
        world.start(at);
        return CHANGED;
    }

    /** A site of one member bootstraps again, and a member of a cluster should refuse to. */
    Outcome wipe(WalkMachine at) {
        world.destroyDisk(at);
        at.history = new Object();
        if (world.setup.archive()) {
            allowEmptyStart(at);
        }
        world.start(at);
        if (!world.setup.isCluster() || world.others(at).stream().noneMatch(WalkMachine::hasKeys)) {
            // A store that lost all its disks can't know its revisions, and its cluster id comes from its settings.
            forgetPromises(at);
        }
        if (!world.setup.isCluster()) {
            enableAuth(at);
        }
        return CHANGED;
    }

    /** archive.md, "Lost disks". */
    private static void allowEmptyStart(WalkMachine at) {
        try {
            Files.createFile(Files.createDirectories(at.disk()).resolve("START_EMPTY"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void forgetPromises(WalkMachine at) {
        world.leaveOrder();
        world.leaveLease();
        world.ledger.allowRepeatedRevisions();
        if (world.setup.isCluster()) {
            // The member's acknowledgement no longer counts, so a write needs both of the others to be safe.
            world.ledger.excuse(
                    value -> !world.others(at).stream().allMatch(other -> world.ledger.holds(other, value)));
            world.places.forEach(world.ledger::allowOlderValues);
        }
    }

    void enableAuth(WalkMachine at) {
        if (world.setup.users()) {
            operator.insist(at, "user add " + WalkMachine.USER + ":" + WalkMachine.PASSWORD);
            operator.insist(at, "auth enable");
        }
    }

    Outcome backUp(WalkMachine at) {
        Path file = world.newFile("backup.db");
        MachineObservation before = at.live().orElseThrow();
        if (!operator.kv(at, "snapshot save " + file).ok()) {
            return UNCHANGED;
        }
        oracles.settle();
        boolean atRest = at.live()
                .filter(observed -> observed.data().equals(before.data()))
                .isPresent();
        at.backup = new WalkMachine.Backup(
                file, before.status().revision(), Optional.of(before.data()).filter(data -> atRest));
        return CHANGED;
    }

    /** recovery.md, "All is lost but a backup". */
    Outcome restore(WalkMachine at) {
        WalkMachine.Backup backup = at.backup;
        List<WalkMachine> members = world.setup.isCluster() ? world.places : List.of(at);
        members.forEach(world::destroyDisk);
        // A walk takes only seconds, so a forced start may have put the revisions ahead of the default jump's clock.
        long bump = BUMP + Math.max(0, world.ledger.highestRevision() - backup.revision());
        String options = " --bump-revision " + bump + " --mark-compacted";
        restore(members, backup, options);
        return restored(at, members, backup);
    }

    Outcome recoverFromBackup(WalkMachine at) {
        world.destroyDisk(at);
        operator.insist(at, "recover --config-file " + at.machine.settingsFile() + " " + at.backup.file() + " --yes");
        world.start(at);
        return restored(at, List.of(at), at.backup);
    }

    Outcome restored(WalkMachine at, List<WalkMachine> members, WalkMachine.Backup backup) {
        // sites.md: "A cluster that is restored from a backup knows no standbys, so no lease holds it back".
        at.history = new Object();
        world.leaveLease();
        if (!world.setup.isCluster()) {
            world.leaveOrder();
        }
        oracles.settle();
        for (WalkMachine member : members) {
            if (member.live().filter(MachineObservation::follows).isEmpty()) {
                backup.data().ifPresent(data -> requireData(member, data));
            }
        }
        return CHANGED;
    }

    /** O2: a backup restores to what was read when it was made. */
    private void requireData(WalkMachine at, Map<String, String> data) {
        Supplier<Map<String, String>> now =
                () -> at.live().map(MachineObservation::data).orElse(Map.of());
        if (!now.get().equals(data) && !oracles.comesToHold(() -> now.get().equals(data))) {
            throw new Violation("O2 a restored store differs from its backup", Oracles.difference(data, now.get()));
        }
    }

    Outcome restoreAsStandby(WalkMachine at) {
        WalkMachine source = world.leadingSiteFor(at);
        if (takesAPromotionAlong(at)) {
            world.leaveOrder();
        }
        world.destroyDisk(at);
        restore(List.of(at), source.backup, " --follow " + source.address());
        at.history = new Object();
        world.leaveLease();
        return CHANGED;
    }

    /**
     * sites.md: "A site that has not heard of a promotion may continue at a lower revision if the promoted site loses all
     * its disks", and "the same holds if all sites that had heard of it lose theirs".
     */
    private boolean takesAPromotionAlong(WalkMachine lost) {
        List<Boolean> unaware = world.others(lost).stream()
                .filter(other -> world.setup.belongsToA(other.name) == world.setup.belongsToA(lost.name))
                .map(other -> epochOf(other) < epochOf(lost))
                .toList();
        return unaware.contains(true)
                && (lost.seen().filter(MachineObservation::leads).isPresent() || !unaware.contains(false));
    }

    private static long epochOf(WalkMachine site) {
        return site.seen().map(last -> last.status().epoch()).orElse(0L);
    }

    private void restore(List<WalkMachine> members, WalkMachine.Backup backup, String options) {
        String token = " --initial-cluster-token restore" + world.ledger.nextNumber();
        for (WalkMachine member : members) {
            String settings = " --config-file " + member.machine.settingsFile();
            operator.insist(member, "snapshot restore " + backup.file() + settings + token + options);
        }
        members.forEach(world::start);
    }

    /** The flag goes into the settings. As in recovery.md, it is removed once the start has succeeded. */
    Outcome force(WalkMachine at) {
        if (!Files.exists(at.disk()) || at.retriesForce) {
            return SKIPPED;
        }
        world.crash(at);
        world.note(at + " gets --force-new-cluster");
        at.setVariables("LOCKSTEP_FORCE_NEW_CLUSTER=true");
        Optional<RuntimeException> refusal = world.start(at);
        // The packaged service retries a node that could not start, but not one whose settings are wrong.
        at.retriesForce = refusal.filter(NodeStartException.class::isInstance).isPresent();
        if (!at.retriesForce) {
            at.setVariables();
        }
        if (refusal.isEmpty()) {
            // members.md: the flag "can act again only after a start without it".
            at.stop();
            world.start(at);
        }
        if (refusal.isEmpty() && world.setup.isCluster()) {
            // recovery.md: "Writes that only the lost members had are gone." Their disks still count for O1.
            world.leaveOrder();
        }
        return CHANGED;
    }

    /** O5: the service manager repeats a start that was refused, and that must never act. */
    void retryRefusedStarts() {
        for (WalkMachine place : world.places) {
            if (place.retriesForce && world.start(place).isEmpty()) {
                throw new Violation("O5 a refused --force-new-cluster acts later", "at " + place);
            }
        }
    }

    Outcome compact(WalkMachine at) {
        return operator.kv(at, "compact " + at.live().orElseThrow().status().revision())
                        .ok()
                ? CHANGED
                : UNCHANGED;
    }

    Outcome fill(WalkMachine at) {
        try {
            MaintenanceGrpc.newBlockingStub(at.authorizedChannel())
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .alarm(AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                            .setAlarm(AlarmType.NOSPACE)
                            .setMemberID(at.node().memberId())
                            .build());
            world.note(at + " raises the alarm NOSPACE");
        } catch (StatusRuntimeException failed) {
            world.note(at + " may have raised the alarm NOSPACE: " + failed.getMessage());
        }
        world.wasFilled = true;
        return CHANGED;
    }

    Outcome disarm(WalkMachine at) {
        if (!world.wasFilled) {
            return SKIPPED;
        }
        Operator.Said said = operator.kv(at, "alarm disarm --command-timeout 2s");
        return said.ok() && said.text().isBlank() ? UNCHANGED : CHANGED;
    }
}
