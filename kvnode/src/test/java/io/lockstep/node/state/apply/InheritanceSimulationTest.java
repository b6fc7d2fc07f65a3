package io.lockstep.node.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.fixtures.Seeds;
import io.lockstep.node.state.mvcc.AllChangesFilter;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.Inherit;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.LearnSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Version;
import io.lockstep.proto.site.SharedRowsResponse;
import io.lockstep.proto.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Site a shares a prefix with b. Its standby gets rows and revisions at random times, and then begins to lead. The
 * test knows which writes have left a, and which value each writer has replaced (invariant S11).
 */
class InheritanceSimulationTest {
    private static final int SEEDS = Integer.getInteger("inheritance.seeds", Seeds.scaled(30));
    private static final ChangeChunk.Limit ONE_REVISION = new ChangeChunk.Limit(1, 1 << 20, 64 << 20);

    @TempDir
    Path temp;

    @Test
    void standby_thatLeadsAtAnyMoment_endsEqualToThePeerWithExactlyTheUnreplacedWrites() throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            try (Sites sites = new Sites(temp.resolve("seed-" + seed), seed)) {
                sites.run();
            } catch (AssertionError | RuntimeException broken) {
                throw new AssertionError("seed " + seed + ": " + broken.getMessage(), broken);
            }
        }
    }

    @Test
    void standby_withOnlyAPartOfTheRows_sharesNothingAfterAPromotion() throws IOException {
        try (Sites sites = new Sites(temp, 0)) {
            sites.fill(1_200);

            assertThat(sites.inherit()).as("has all rows").isFalse();
            sites.lead(1_000);

            assertThat(sites.standby.shares()).isEmpty();
        }
    }

    @Test
    void standby_withManyRowsAheadOfItsKeys_showsThemAllAfterAPromotion() throws IOException {
        try (Sites sites = new Sites(temp, 0)) {
            sites.catchUp();
            sites.fill(2_300);
            while (!sites.inherit()) {
                // The revisions stay behind.
            }

            sites.lead(1_000);
            SharingState.settle(sites.standby, sites.b);

            assertThat(sites.b.keys()).hasSize(2_300).isEqualTo(sites.a.keys());
            assertThat(sites.standby.share().hasInheritance()).isFalse();
        }
    }

    @Test
    void standby_ofASourceThatWasRolledBackBeforeARevisionArrived_dropsTheLostRows() throws IOException {
        try (Sites sites = new Sites(temp, 0)) {
            sites.catchUp();
            Path image = sites.a.copyOfDisk();
            sites.a.put("c/lost", "1");
            sites.inherit();
            sites.a.setBack(image);
            // A join begins a mark, as an election would. The harness has one boot id, so the counter must differ.
            sites.a.delete("nothing");
            sites.a.accept(sites.a.joining(Join.Keys.OWN, sites.b));
            sites.a.put("c/new", "1");
            sites.a.put("c/newer", "1");

            sites.catchUp();
            sites.lead(1_000);
            SharingState.settle(sites.standby, sites.b);

            assertThat(sites.b.keys()).containsExactly("c/new=1", "c/newer=1");
        }
    }

    @Test
    void inheritedPages_forACallerWhoMayOnlyRead_lackTheSecret() throws IOException {
        try (Sites sites = new Sites(temp, 0)) {
            assertThat(sites.a.share().getSecret()).isNotEmpty();
            assertThat(sites.a
                            .read(reader -> reader.inheritedPages(List.of(), false))
                            .getPages(0)
                            .getShare()
                            .getSecret())
                    .isEmpty();
        }
    }

    /** A put, or a deletion without a value, and the value that its writer could read. */
    private record Write(String value, String replaced) {}

    private static final class Sites implements AutoCloseable {
        final SharingState a;
        final SharingState b;
        final SharingState standby;
        private final Random random;
        private final List<Write> onlyAtA = new ArrayList<>();
        private final List<Write> surviving = new ArrayList<>();
        /** The revision of a up to which the standby has the rows. */
        private long covered;

        private long nowMillis = 1_000_001_000;

        Sites(Path folder, int seed) throws IOException {
            random = new Random(new SplittableRandom(seed).nextLong());
            a = atLevelOfMarks(new SharingState(folder, "a"));
            b = atLevelOfMarks(new SharingState(folder, "b"));
            standby = atLevelOfMarks(new SharingState(folder.resolve("standby"), "a"));
            a.join(Join.Keys.OWN, b);
            b.join(Join.Keys.OWN, a);
            SharingState.settle(a, b);
            Site source =
                    Site.newBuilder().setClusterId(9).addEndpoints("a:2379").build();
            standby.accept(Command.newBuilder()
                    .setSetSite(SetSite.newBuilder()
                            .setFollow(FollowSource.newBuilder().setSource(source))));
            standby.accept(Command.newBuilder()
                    .setSetSite(SetSite.newBuilder()
                            .setLearn(LearnSource.newBuilder().setSource(source))));
        }

        private static SharingState atLevelOfMarks(SharingState site) throws IOException {
            Path disk = site.copyOfDisk();
            try (StateHarness raised = new StateHarness(disk)) {
                raised.run(FeatureLevel.FLOOR, StateHarness.delete("nothing"));
            }
            site.setBack(disk);
            return site;
        }

        void run() {
            catchUp();
            for (int step = 0; step < 60; step++) {
                step(random.nextInt(20));
            }
            boolean isPlanned = random.nextInt(4) == 0;
            if (isPlanned) {
                catchUp();
            }
            lead(isPlanned ? 0 : 1_000);
            // These writes come before the keys are in line with the rows.
            Stream.of(standby, b, standby).forEach(site -> write(site, surviving));
            SharingState.settle(standby, b);

            assertThat(shownValues()).as("S11").isEqualTo(unreplacedValues());
        }

        private void step(int dice) {
            switch (dice) {
                case 0, 1, 2, 3, 4 -> write(a, onlyAtA);
                case 5, 6, 7 -> write(b, surviving);
                case 8, 9, 10 -> a.pull(b);
                case 11 -> {
                    b.pull(a);
                    haveLeftA();
                }
                case 12, 13, 14 -> inherit();
                case 15 -> {
                    // Both sites forget their deletions, perhaps before the standby has seen them.
                    SharingState.age(a, b);
                    nowMillis = Math.max(a.nowMillis, b.nowMillis);
                    catchUp();
                }
                default -> follow();
            }
        }

        private void write(SharingState site, List<Write> writes) {
            String key = "c/" + random.nextInt(6);
            String before = site.keys().stream()
                    .filter(pair -> pair.startsWith(key + "="))
                    .map(pair -> pair.substring(key.length() + 1))
                    .findAny()
                    .orElse("");
            nowMillis += 50;
            List.of(a, b, standby).forEach(each -> each.nowMillis = nowMillis);
            String value = random.nextInt(4) == 0 ? "" : "v" + nowMillis;
            site.accept(value.isEmpty() ? StateHarness.delete(key) : StateHarness.put(key, value));
            writes.add(new Write(value, before));
        }

        void fill(int keys) {
            a.runTogether(Stream.iterate(0, key -> key + 1)
                    .limit(keys)
                    .map(key -> StateHarness.put("c/" + key, "v"))
                    .toArray(Command.Builder[]::new));
        }

        private void haveLeftA() {
            surviving.addAll(onlyAtA);
            onlyAtA.clear();
        }

        /** Copies one page, and returns whether the standby has all rows. */
        boolean inherit() {
            SharedRowsResponse.Builder rows = a.read(reader -> reader.inheritedPages(standby.shares(), true));
            rows.getHeaderBuilder().setRevision(a.revision());
            standby.accept(Command.newBuilder().setInherit(Inherit.newBuilder().setRows(rows)));
            if (!rows.getMore()) {
                covered = a.revision();
                haveLeftA();
            }
            return !rows.getMore();
        }

        private boolean follow() {
            long next = standby.revision() + 1;
            if (next > covered) {
                return false;
            }
            Follow.Builder revision = Follow.newBuilder().setPreviousRevision(next - 1);
            for (KeyChange change : a.view(view -> view.changes(next, ONE_REVISION, new AllChangesFilter()))
                    .changes()) {
                KeyValue deleted = KeyValue.newBuilder()
                        .setKey(change.key())
                        .setModRevision(next)
                        .build();
                revision.addEventsBuilder()
                        .setType(change.put() == null ? Event.EventType.DELETE : Event.EventType.PUT)
                        .setKv(change.put() == null ? deleted : change.put());
            }
            standby.accept(Command.newBuilder().setFollow(revision));
            return true;
        }

        void catchUp() {
            while (!inherit() || follow()) {
                // until it has everything
            }
            assertThat(standby.conflicts()).isEqualTo(a.conflicts());
            assertThat(standby.share().getDeletions()).isEqualTo(a.share().getDeletions());
        }

        void lead(long skipped) {
            standby.nowMillis = nowMillis;
            standby.accept(Command.newBuilder()
                    .setSetSite(SetSite.newBuilder()
                            .setLead(Lead.newBuilder().setEpoch(1).setSkippedRevisions(skipped))));
        }

        private Set<String> shownValues() {
            Set<String> shown = new HashSet<>();
            b.keys().forEach(pair -> shown.add(pair.substring(pair.indexOf('=') + 1)));
            b.openConflicts().stream()
                    .flatMap(conflict -> conflict.getVersionsList().stream())
                    .map(Version::getValue)
                    .forEach(value -> shown.add(value.toStringUtf8()));
            shown.remove("");
            return shown;
        }

        private Set<String> unreplacedValues() {
            Set<String> values =
                    new HashSet<>(surviving.stream().map(Write::value).toList());
            surviving.forEach(write -> values.remove(write.replaced()));
            values.remove("");
            return values;
        }

        @Override
        public void close() {
            List.of(a, b, standby).forEach(SharingState::close);
        }
    }
}
