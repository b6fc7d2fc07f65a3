package io.lockstep.node.state.apply;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.fixtures.Seeds;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.PlacedChanges;
import io.lockstep.proto.log.PlacedKeys;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.SourceLease;
import io.lockstep.proto.site.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A standby gets the revisions of its source one by one, or a copy when it is too far behind. Whatever its readers see is what the source had
 * at that revision, also in the middle of a copy, after a crash and after a snapshot.
 */
class StandbySimulationTest {
    private static final int STEPS = 300;

    @TempDir
    Path temp;

    /** The source's keys and changes, by revision. */
    private final TreeMap<Long, List<KeyValue>> contents = new TreeMap<>();

    private final TreeMap<Long, List<Event>> history = new TreeMap<>();
    /** By compactRevision and revision. */
    private final Map<List<Long>, Integer> hashes = new HashMap<>();

    /** What a standby had before its first copy. */
    private List<KeyValue> own = List.of();

    private List<Event> ownHistory = List.of();
    private ReadView.@Nullable HashResult ownHash;

    private RandomCommands random;
    private SimulatedSite source;
    private SimulatedSite standby;
    private int followed;
    private int copies;
    private int undone;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.scaled(6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void standby_byFollowingAndCopies_hasWhatItsSourceHadAtEachRevision(long seed) throws IOException {
        random = new RandomCommands(seed);
        StateLimits limits = StateHarness.limits(2_000, 1 + random.below(12), 1 + random.below(20));
        source = new SimulatedSite(temp.resolve("source"), limits, random);
        standby = new SimulatedSite(temp.resolve("standby"), limits, random);
        // Half of the standbys have data of their own, which the first copy replaces.
        boolean used = random.oneIn(2);
        for (int i = 0; used && i < 30; i++) {
            standby.run(random.command(standby.revision(), standby.compactRevision()));
        }
        while (used && source.revision() < standby.revision() + 5) {
            changeSource();
        }
        own = standby.keys(0);
        ownHistory = standby.events(Math.max(1, standby.compactRevision()));
        ownHash = standby.hash();
        follow(used);
        for (int step = 0; step < STEPS; step++) {
            step();
        }
        while (standby.record().getCopiedRevision() != 0 || standby.revision() < source.revision()) {
            catchUp();
        }
        check();
        assertThat(followed).isGreaterThan(STEPS / 20);
        assertThat(copies).isPositive();
        assertThat(undone).isPositive();
        source.close();
        standby.close();
    }

    private void follow(boolean copyFirst) {
        standby.run(Command.newBuilder()
                .setSetSite(SetSite.newBuilder()
                        .setFollow(FollowSource.newBuilder()
                                .setCopyFirst(copyFirst)
                                .setSource(Site.newBuilder().addEndpoints("source:2379")))));
    }

    private void step() throws IOException {
        int kind = random.below(20);
        if (kind < 7) {
            changeSource();
        } else if (kind < 15) {
            catchUp();
        } else if (kind < 16) {
            // The link is down: the source may compact what the standby lacks.
            for (int i = 0; i < 20; i++) {
                changeSource();
            }
        } else if (kind < 17) {
            undo();
        } else if (kind < 18) {
            compactStandby();
        } else {
            standby.disturb();
        }
        if (random.oneIn(4)) {
            check();
        }
    }

    private void changeSource() {
        long before = source.revision();
        source.run(random.command(before, source.compactRevision()));
        long now = source.revision();
        if (now > before) {
            contents.put(now, source.keys(0));
            history.put(now, source.events(now));
        }
    }

    private void catchUp() {
        long next = standby.revision() + 1;
        boolean copying =
                standby.record().getCopiedRevision() != 0 || standby.record().getCopyFirst();
        if (copying || next < source.compactRevision() || (random.oneIn(20) && next < source.revision())) {
            copy();
        } else if (next <= source.revision()) {
            takeRevisions(next);
        }
    }

    private void takeRevisions(long next) {
        List<Command.Builder> commands = new ArrayList<>();
        long last = Math.min(source.revision(), next + random.below(4));
        for (long revision = next; revision <= last; revision++) {
            List<Event> events = events(revision);
            commands.add(Command.newBuilder()
                    .setFollow(Follow.newBuilder()
                            .setPreviousRevision(revision - 1)
                            .addAllEvents(events)
                            .addAllLeases(
                                    leases(events.stream().map(Event::getKv).toList()))));
        }
        if (random.oneIn(5)) {
            // Another leader has proposed the same.
            commands.add(commands.get(commands.size() - 1).clone());
            assertThat(standby.run(commands.toArray(Command.Builder[]::new)).rejection())
                    .isEqualTo(KvError.NOT_NEXT_REVISION);
        } else {
            assertThat(standby.run(commands.toArray(Command.Builder[]::new)).rejection())
                    .isNull();
        }
        assertThat(standby.revision()).isEqualTo(last);
        followed += commands.size();
    }

    private List<Event> events(long revision) {
        return history.getOrDefault(revision, List.of());
    }

    /** As the source says, as long as it has them. */
    private List<SourceLease> leases(List<KeyValue> kvs) {
        return kvs.stream()
                .map(KeyValue::getLease)
                .distinct()
                .flatMap(id -> source.read(view -> view.leases(table -> table.find(id))).stream())
                .map(lease -> SourceLease.newBuilder()
                        .setId(lease.id())
                        .setTtl(lease.ttlSeconds())
                        .build())
                .toList();
    }

    /** One piece. The copy continues where it is, or at the newest revision of the source. */
    private void copy() {
        if (random.oneIn(12)) {
            undo();
        }
        long revision = standby.record().getCopiedRevision();
        if (revision == 0 || random.oneIn(8)) {
            revision = source.revision();
        }
        if (revision <= standby.revision()) {
            changeSource();
            return;
        }
        List<KeyValue> there = contents.floorEntry(revision).getValue();
        List<KeyValue> here = standby.keysWithCopy();
        List<KeyValue> present = there.stream().filter(kv -> !here.contains(kv)).toList();
        List<ByteString> keysThere = there.stream().map(KeyValue::getKey).toList();
        List<ByteString> absent = here.stream()
                .map(KeyValue::getKey)
                .filter(key -> !keysThere.contains(key))
                .toList();
        Place.Builder piece = Place.newBuilder()
                .setCopiedRevision(revision)
                .setPreviousPieces(standby.record().getCopiedPieces());
        if (present.isEmpty() && absent.isEmpty()) {
            piece.setComplete(PlacedChanges.newBuilder().addAllEvents(events(revision)));
            copies++;
        } else {
            List<KeyValue> some = present.subList(0, Math.min(present.size(), 1 + random.below(4)));
            piece.setKeys(PlacedKeys.newBuilder()
                    .addAllPresent(some)
                    .addAllAbsent(absent.subList(0, Math.min(absent.size(), random.below(3))))
                    .addAllLeases(leases(some)));
        }
        assertThat(standby.run(Command.newBuilder().setPlace(piece)).rejection())
                .isNull();
    }

    private void undo() {
        if (standby.record().getCopiedRevision() != 0) {
            standby.run(Command.newBuilder().setPlace(Place.newBuilder().setUndoChanges(1 + random.below(6))));
            undone++;
        }
    }

    /** As the source does; now and then it goes first. */
    private void compactStandby() {
        long target = Math.min(source.compactRevision(), standby.revision());
        if (target > standby.compactRevision() && !standby.record().getCopyFirst()) {
            standby.run(Command.newBuilder()
                    .setByCluster(true)
                    .setCompaction(CompactionRequest.newBuilder().setRevision(target)));
        } else if (standby.compactRevision() > source.compactRevision()) {
            source.run(Command.newBuilder()
                    .setCompaction(CompactionRequest.newBuilder().setRevision(standby.compactRevision())));
        }
    }

    private void check() {
        checkHash(source);
        if (standby.record().getCopyFirst()) {
            assertThat(standby.keys(0)).isEqualTo(own);
            assertThat(standby.events(Math.max(1, standby.compactRevision()))).isEqualTo(ownHistory);
            assertThat(standby.hash()).isEqualTo(ownHash);
            return;
        }
        checkHash(standby);
        long oldest = Math.max(1, standby.compactRevision());
        for (long revision = oldest; revision <= standby.revision(); revision++) {
            List<KeyValue> expected =
                    revision == 1 ? List.of() : contents.floorEntry(revision).getValue();
            assertThat(standby.keys(revision)).as("revision %s", revision).isEqualTo(expected);
            checkRange(revision);
        }
        assertThat(standby.events(oldest))
                .isEqualTo(history.subMap(oldest, true, standby.revision(), true).values().stream()
                        .flatMap(List::stream)
                        .toList());
        if (standby.record().getCopiedRevision() == 0) {
            checkLeases();
        }
    }

    private void checkRange(long revision) {
        RangeRequest request =
                random.range(revision).toBuilder().setRevision(revision).build();
        if (revision >= source.compactRevision()) {
            RangeResponse expected = source.read(view -> response(view, request));
            RangeResponse found = standby.read(view -> response(view, request));
            assertThat(found).as("%s", request).isEqualTo(expected);
        }
    }

    private static RangeResponse response(ReadView view, RangeRequest request) {
        return view.range(request).toResponse().build();
    }

    /** Equal compaction and revision, equal hash: on both sites, and before and in the middle of a copy. */
    private void checkHash(SimulatedSite site) {
        ReadView.HashResult result = site.hash();
        int known = hashes.computeIfAbsent(
                List.of(result.compactRevision(), result.hashRevision()), unknown -> result.hash());
        assertThat(result.hash()).as("%s", result).isEqualTo(known);
    }

    /** Those of the newest keys. */
    private void checkLeases() {
        Map<Long, List<ByteString>> expected = standby.keys(0).stream()
                .filter(kv -> kv.getLease() != 0)
                .collect(groupingBy(KeyValue::getLease, mapping(KeyValue::getKey, toList())));
        Map<Long, List<ByteString>> found = new HashMap<>();
        for (Lease lease : standby.read(view -> view.leases(table -> table.all().toList()))) {
            found.put(lease.id(), standby.read(view -> view.leases(table -> table.keys(lease.id()))));
        }
        assertThat(found).isEqualTo(expected);
    }
}
