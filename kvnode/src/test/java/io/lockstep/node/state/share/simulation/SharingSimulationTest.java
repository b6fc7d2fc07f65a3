package io.lockstep.node.state.share.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.fixtures.Seeds;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.proto.share.Join;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two to four sites share a prefix under random writes, faults and operators' commands. The invariants S7 to S10 are
 * listed in docs/internals/invariants.md. {@code -Dsharing.seeds=20000} and {@code -Dsharing.diskSeeds=100} run more
 * seeds, {@code -Dsharing.firstSeed} other ones, and {@code -Dsharing.lines} prints more of a failed history.
 */
class SharingSimulationTest {
    private static final int SEEDS = Integer.getInteger("sharing.seeds", Seeds.scaled(300));
    private static final int DISK_SEEDS = Integer.getInteger("sharing.diskSeeds", 4);
    private static final int FIRST_SEED = Integer.getInteger("sharing.firstSeed", 1);
    private static final int LINES = Integer.getInteger("sharing.lines", 40);

    @TempDir
    Path directory;

    @Test
    void sites_underRandomWritesAndFaults_keepTheirInvariants() {
        Map<String, Long> done = simulate(SEEDS, false);
        if (Seeds.areFull()) {
            assertThat(done)
                    .containsKeys("resolve", "refused as late", "rejoin COPY", "rejoin MERGE", "expel", "accept clock")
                    .containsKeys("many own keys", "forgotten deletions", "dropped by newest", "dropped old deletions")
                    .containsKeys("noticed set-backs", "harmless set-backs");
        }
    }

    @Test
    void statesOnDisk_withCrashesAndRestores_behaveLikeThoseInMemory() {
        assertThat(simulate(DISK_SEEDS, true)).containsKeys("transaction", "restart", "restore", "forgotten deletions");
    }

    @Test
    void restoredSite_thatAddsAPeerWhichItsBackupLacks_isAskedForForgottenDeletions() {
        try (StorageMemory memory = new StorageMemory(1 << 20, 1 << 20);
                Database empty = Database.open(directory.resolve("empty"), memory)) {
            World world = new World(1, empty, null, new TreeMap<>());
            Stream.of("a", "b", "c").forEach(name -> world.sites.add(new Site(name, world)));
            Site a = world.named("a");
            Site c = world.named("c");
            Oracle oracle = new Oracle(world);
            Operator operator = new Operator(world, oracle);
            Links links = new Links(world, oracle);
            operator.share(world.named("b"), Join.Keys.OWN, List.of(a));
            oracle.write(a, Writes.command(List.of(Writes.put("k/a", "old"))), Map.of("k/a", "old"));
            a.takeBackup();
            operator.share(c, Join.Keys.OWN, world.sharing());
            oracle.write(a, Writes.command(List.of(Writes.delete("k/a", ""))), Collections.singletonMap("k/a", null));
            for (int round = 0; round < 4; round++) {
                world.sites.forEach(site -> world.others(site).forEach(from -> links.pull(site, from, true)));
            }
            world.nowMillis += 2 * World.RETENTION_MILLIS;
            world.sites.forEach(links::tend);

            a.restore(a.backups.get(0));
            operator.setLinks(a, false);
            operator.connect(a);

            assertThatThrownBy(() -> links.pull(c, a, true))
                    .hasMessageContaining("site a has missed deletions that site c has forgotten");
        }
    }

    private Map<String, Long> simulate(int seeds, boolean onDisk) {
        Map<String, Long> done = new TreeMap<>();
        try (StorageMemory memory = new StorageMemory(1 << 20, 1 << 20);
                Database empty = Database.open(directory.resolve("empty"), memory)) {
            for (int seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++) {
                World world = new World(seed, empty, onDisk ? directory.resolve("seed-" + seed) : null, done);
                try (History history = new History(world)) {
                    history.run();
                } catch (AssertionError | RuntimeException broken) {
                    throw new AssertionError(
                            "seed " + seed + ": " + broken.getMessage() + "\n" + world.lastLines(LINES), broken);
                }
            }
        }
        System.out.println(seeds + (onDisk ? " seeds on disk" : " seeds") + "; carried out: " + done);
        return done;
    }
}
