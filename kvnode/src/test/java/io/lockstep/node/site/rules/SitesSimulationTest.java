package io.lockstep.node.site.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.Seeds;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.rules.SimulatedStore.Change;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Two to four sites under random sequences of what operators and machines do, also at the wrong site and with force.
 * The invariants T1 to T5 are listed in docs/internals/invariants.md. {@code -Dsites.seeds=100000} runs more seeds.
 */
class SitesSimulationTest {
    private static final int SEEDS = Integer.getInteger("sites.seeds", Seeds.scaled(600));
    private static final int FIRST_SEED = Integer.getInteger("sites.firstSeed", 1);
    private static final int STEPS = 200;
    private static final long LEASE_MILLIS = 4_000;

    @Test
    void sites_underRandomOperationsAndFaults_keepTheirInvariants() {
        Map<String, Long> done = new TreeMap<>();
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Run run = new Run(seed, done);
            try {
                run.all();
            } catch (AssertionError | RuntimeException broken) {
                throw new AssertionError("seed " + seed + ": " + broken.getMessage() + "\n" + run.story(), broken);
            }
        }
        System.out.println(SEEDS + " seeds, " + (long) SEEDS * STEPS + " steps; carried out: " + done);
        if (Seeds.areFull()) {
            assertThat(done)
                    .containsKeys(
                            "abort", "detach", "follow --force", "promote", "restore --follow", "set back", "switch");
            assertThat(done).containsKeys("advice: forget", "advice: promote", "advice: switch");
        }
    }

    private static final class Run {
        private final Random random;
        private final SimulatedMachines machines;
        private final SimulatedOperator operator;
        private final Map<String, Long> done;
        private final List<String> story = new ArrayList<>();
        private final List<SimulatedStore> backups = new ArrayList<>();
        private final long leaseMillis;

        Run(int seed, Map<String, Long> done) {
            this.random = new Random(new SplittableRandom(seed).nextLong());
            this.machines = new SimulatedMachines(random);
            this.operator = new SimulatedOperator(machines);
            this.done = done;
            this.leaseMillis = seed % 4 == 1 ? LEASE_MILLIS : 0;
            int sites = 2 + random.nextInt(3);
            for (int site = 0; site < sites; site++) {
                SimulatedStore store = bootstrapped("site-" + site);
                if (seed % 4 == 2) {
                    store.bootstrapRevision = 0; // as after an upgrade from a release without timelines
                }
                machines.stores.add(store);
            }
        }

        /** As in a real cluster, the id follows from the address. */
        private SimulatedStore bootstrapped(String address) {
            SimulatedStore store = new SimulatedStore(address, address.hashCode(), leaseMillis);
            store.bootstrapRevision = TimelineLists.EMPTY;

            return store;
        }

        private SimulatedStore any() {
            return machines.stores.get(random.nextInt(machines.stores.size()));
        }

        void all() {
            SimulatedStore first = machines.stores.get(0);
            machines.stores.stream().skip(1).forEach(store -> operator.follow(store, first, false));
            for (int step = 0; step < STEPS; step++) {
                List<Runnable> late = machines.takeLate();
                machines.nowMillis += 1_000 + random.nextInt(500);
                step(any(), any());
                late.forEach(Runnable::run);
                checkFence();
            }
        }

        private void step(SimulatedStore store, SimulatedStore other) {
            int dice = random.nextInt(100);
            if (!store.runs) {
                store.checked = false;
                store.heardRevision = 0;
                store.elect();
                store.runs = dice < 40;
            } else if (dice < 20) {
                machines.stores.stream().filter(machines::write).forEach(each -> count("write", each));
            } else if (dice < 50) {
                machines.begin(store);
                machines.askPeers(store);
                machines.poll(store, true);
                machines.pull(store, true);
            } else if (dice < 60) {
                settleAndCheck();
            } else if (dice < 85) {
                command(store, other);
            } else {
                fault(store, other);
            }
        }

        private void command(SimulatedStore store, SimulatedStore other) {
            switch (random.nextInt(15)) {
                case 0, 1, 2 -> run("follow", store, () -> operator.follow(store, other, false));
                case 3, 4, 5 -> run("follow --force", store, () -> operator.follow(store, other, true));
                case 6, 7, 8, 9 -> run("switch", store, () -> switchTo(store));
                case 10 -> run("abort", store, () -> operator.abort(store));
                case 11, 12 -> run("promote", store, () -> operator.promote(store, false));
                case 13 -> run("promote --force", store, () -> operator.promote(store, true));
                default -> {
                    if (store.leads()) {
                        run("forget", store, () -> operator.forget(store, other.address));
                    } else {
                        run("detach", store, () -> operator.detach(store));
                    }
                }
            }
        }

        private void switchTo(SimulatedStore store) {
            operator.switchTo(store);
            assertThat(store.stalled)
                    .as("T5: a switch to a stalled standby stops all writes")
                    .isFalse();
            store.stalled = random.nextInt(4) == 0; // at the worst moment
        }

        private void fault(SimulatedStore store, SimulatedStore other) {
            String link = store.address + ">" + other.address;
            switch (random.nextInt(20)) {
                case 16, 17, 18, 19 -> run("set back", store, () -> setBack(store));
                case 0, 1, 2 -> run("crash", store, () -> store.runs = false);
                case 3, 4 -> run("cut", store, () -> machines.cuts.add(link));
                case 5, 6 -> run("heal", store, machines.cuts::clear);
                case 7 -> run("stall", store, () -> store.stalled = !store.stalled);
                case 8, 9 -> run("compact", store, () -> store.compacted = store.revision);
                case 10, 11 -> run("back up", store, () -> backups.add(store.backup()));
                case 12 -> run("wipe", store, () -> replace(store, bootstrapped(store.address)));
                case 13 -> run("restore", store, () -> restore(store, List.of()));
                case 14 -> run("restore --follow", store, () -> restore(store, List.of(other.address)));
                default -> run("force-new-cluster", store, () -> force(store));
            }
        }

        private void restore(SimulatedStore old, List<String> source) {
            if (backups.isEmpty() || source.contains(old.address)) {
                throw RemoteSiteDescriptions.refusal("nothing to restore");
            }
            SimulatedStore backup = backups.get(random.nextInt(backups.size()));
            long bump = source.isEmpty() && random.nextBoolean() ? 1_000 : 0;
            SimulatedStore store = new SimulatedStore(old.address, random.nextLong(), leaseMillis);
            store.record = source.isEmpty()
                    ? backup.asRestored().restored(bump)
                    : backup.asRestored().restoredToFollow(source);
            store.content = backup.content;
            store.revision = backup.revision + bump;
            store.bootstrapRevision = store.revision;
            store.compacted = backup.compacted;
            replace(old, store);
        }

        /** The standbys get a few writes that the disk then loses. The site makes others before they look again. */
        private void setBack(SimulatedStore store) {
            SimulatedStore image = store.backup();
            for (int writes = 1 + random.nextInt(3); writes > 0; writes--) {
                if (!machines.write(store)) {
                    throw RemoteSiteDescriptions.refusal("it accepts no writes");
                }
            }
            SiteRecord written = store.record;
            machines.settle();
            if (store.leads() && store.record.getTimelinesList().equals(written.getTimelinesList())) {
                store.record = store.record.toBuilder()
                        .clearMarks()
                        .addAllMarks(image.record.getMarksList())
                        .build();
                machines.release(image.revision, store.revision);
                store.content = image.content;
                store.revision = image.revision;
                store.elect();
                IntStream.range(0, random.nextInt(5)).forEach(write -> machines.write(store));
            }
        }

        /** The member that is left may lack the newest write. */
        private void force(SimulatedStore old) {
            SimulatedStore store = old.backup();
            Change last = store.content;
            if (last != null && last.revision == store.revision && last.revision > store.compacted && old.leads()) {
                store.content = last.parent;
                store.revision--;
            }
            store.record = store.asRestored().forced(0);
            store.bootstrapRevision = store.revision;
            store.promotingMillis = machines.nowMillis + LEASE_MILLIS;
            replace(old, store);
        }

        /** That takes longer than a lease. */
        private void replace(SimulatedStore old, SimulatedStore store) {
            machines.nowMillis += LEASE_MILLIS;
            machines.stores.set(machines.stores.indexOf(old), store);
        }

        private void run(String what, SimulatedStore store, Runnable action) {
            try {
                action.run();
                count(what, store);
            } catch (KvException refused) {
                story.add(what + " at " + store.address + " is refused: " + refused.getMessage());
            }
        }

        private void count(String what, SimulatedStore store) {
            done.merge(what, 1L, Long::sum);
            story.add(what + " at " + store.address);
        }

        private List<SimulatedStore> accepting() {
            return machines.stores.stream().filter(machines::accepts).toList();
        }

        private static boolean names(List<Site> sites, SimulatedStore store) {
            return sites.stream()
                    .anyMatch(site -> site.getClusterId() == store.clusterId
                            && site.getEndpoints(0).equals(store.address));
        }

        private void checkFence() {
            for (SimulatedStore promoted : leaseMillis == 0 ? List.<SimulatedStore>of() : machines.stores) {
                for (SimulatedStore old : machines.stores) {
                    boolean isReplaced = promoted.leads()
                            && promoted.reign.replaced == old.reign
                            && names(old.record.getStandbysList(), promoted);
                    assertThat(isReplaced && machines.unconfirmed(old) == null)
                            .as("T3: %s accepts writes after %s was promoted", old.address, promoted.address)
                            .isFalse();
                }
            }
        }

        private void settleAndCheck() {
            machines.settle();
            story.add("all sites settle");
            List<SimulatedStore> accepting = accepting();
            accepting.forEach(
                    one -> accepting.stream().filter(other -> other != one).forEach(other -> checkRivals(one, other)));
            for (SimulatedStore promoted : machines.stores) {
                accepting.forEach(old -> checkReplaced(promoted, old));
            }
            if (accepting.isEmpty()) {
                checkWayOut();
            }
        }

        private void checkRivals(SimulatedStore one, SimulatedStore other) {
            boolean areRivals = one.state().sharesTimelineWith(other.state())
                    && !TimelineLists.areIndependent(one.record.getTimelinesList(), other.record.getTimelinesList());
            assertThat(areRivals && machines.reaches(one, other) && names(SiteRecords.sitesKnownTo(one.record), other))
                    .as("T3: %s reaches %s, and both accept writes", one.address, other.address)
                    .isFalse();
        }

        /** This needs no record: the simulation knows which site was promoted in place of which. */
        private void checkReplaced(SimulatedStore promoted, SimulatedStore old) {
            if (promoted.reign.replaced != old.reign) {
                return;
            }
            if (!promoted.leads()) {
                assertThat(promoted.reign.gaveWay)
                        .as("T3: %s was promoted, but has given way to %s", promoted.address, old.address)
                        .isFalse();
                return;
            }
            boolean canAsk = machines.reaches(old, promoted) && names(old.record.getStandbysList(), promoted);
            assertThat(canAsk || machines.reaches(promoted, old))
                    .as("T3: %s still accepts writes, although %s was promoted", old.address, promoted.address)
                    .isFalse();
        }

        /** An abort may need the other link, and a fence may need several sites forgotten. So advice may continue. */
        private void checkWayOut() {
            for (int round = 0; round < 6 && accepting().isEmpty(); round++) {
                List<SimulatedStore> running =
                        machines.stores.stream().filter(store -> store.runs).toList();
                SimulatedStore asked = running.stream()
                        .filter(SimulatedStore::leads)
                        .findFirst()
                        .orElseGet(() -> running.get(random.nextInt(running.size())));
                String problem = operator.problem(asked);
                story.add("status at " + asked.address + ": " + problem);
                String words = operator.obey(problem);
                assertThat(words).as("T5: status names a command").isNotEmpty();
                done.merge("advice: " + words.split(" ")[0], 1L, Long::sum);
                machines.settle();
                assertThat(words.startsWith("promote") && running.stream().noneMatch(SimulatedStore::leads))
                        .as("T5: no site leads after the promotion")
                        .isFalse();
            }
            assertThat(accepting()).as("T5: the advice ends the outage").isNotEmpty();
        }

        String story() {
            return String.join("\n", story.subList(Math.max(0, story.size() - 20), story.size())) + "\ncut: "
                    + machines.cuts + "\n"
                    + machines.stores.stream().map(String::valueOf).collect(Collectors.joining("\n"));
        }
    }
}
