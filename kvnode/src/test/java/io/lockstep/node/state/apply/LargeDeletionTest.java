package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.putRequest;
import static io.lockstep.node.state.apply.StateHarness.compact;
import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.ChangeHistory;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.writer.DeduplicationLimits;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.DeletionBounds;
import io.lockstep.proto.log.NumberedBatch;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.WriteResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A deletion that takes its old versions past the memory leaves what any other deletion leaves. */
class LargeDeletionTest {
    private static final DeletionBounds ENOUGH = DeletionBounds.newBuilder()
            .setMaxKeys(1_000)
            .setMaxBytes(1 << 20)
            .setMaxLeases(10)
            .build();
    private static final int LEASES = 3;
    private static final ChangeChunk.Limit NO_LIMIT = new ChangeChunk.Limit(1 << 20, 1 << 30, 1 << 30);
    private static final ChangeHistory.ChangeFilter EVERYTHING = new ChangeHistory.ChangeFilter() {
        @Override
        public Part of(long revision, ByteString key) {
            return Part.WITH_PREVIOUS;
        }

        @Override
        public void leftOut(long revision, ByteString key) {
            throw new AssertionError("too much for no limit");
        }
    };

    @TempDir
    Path temp;

    private static Command.Builder delete(String from, String to) {
        return Command.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(bytes(from))
                        .setRangeEnd(to.isEmpty() ? ByteString.copyFrom(new byte[1]) : bytes(to)));
    }

    private static Command.Builder large(String from, String to) {
        return delete(from, to).setDeletionBounds(ENOUGH);
    }

    private static Command.Builder lease(int id) {
        return Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(60));
    }

    private static Command.Builder revoke(int id) {
        return Command.newBuilder()
                .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(id));
    }

    private static Command.Builder leased(String key, String value, int lease) {
        return Command.newBuilder().setPut(putRequest(key, value, lease));
    }

    private static String key(int number) {
        return "k%03d".formatted(number);
    }

    private static void fill(StateHarness node, SplittableRandom random, int puts) {
        List<Command.Builder> commands = new ArrayList<>();
        for (int i = 0; i < puts; i++) {
            commands.add(leased(key(random.nextInt(300)), "v" + i, random.nextInt(LEASES + 1)));
        }
        node.applyEntry(node.state.appliedIndex() + 1, node.entry(commands));
        node.state.endOfBatch();
    }

    /** All that a client can find out, now and at every revision before. */
    private static List<String> seen(StateHarness node) {
        List<String> seen = new ArrayList<>();
        try (ReadView view = node.state.acquireView()) {
            for (long revision = Math.max(1, view.compactRevision());
                    revision <= view.revision();
                    revision += 1 + view.revision() / 4) {
                seen.add(view.hashKv(revision).toString());
                seen.add("at " + revision + ": "
                        + view.range(all().setRevision(revision).build()).toResponse());
            }
            seen.add(view.hashKv(0).toString());
            seen.add("keys: " + view.range(all().setCountOnly(true).build()).count());
            seen.add("keys from k1: "
                    + view.range(all().setKey(bytes("k1")).setCountOnly(true).build())
                            .count());
            seen.add(view.leases(leases -> leases.all()).toString());
            for (int lease = 1; lease <= LEASES; lease++) {
                int id = lease;
                seen.add("of lease " + lease + ": "
                        + view.leases(leases -> leases.keys(id)).stream()
                                .map(ByteString::toStringUtf8)
                                .toList());
            }
            ChangeChunk history = view.changes(Math.max(1, view.compactRevision()), NO_LIMIT, EVERYTHING);
            history.changes()
                    .forEach(change ->
                            seen.add(change.revision() + " " + change.key().toStringUtf8() + " " + change.put() + " "
                                    + (change.previous() == null
                                            ? null
                                            : change.previous().message())));
            return seen;
        }
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(ByteString.copyFrom(new byte[1]));
    }

    @Test
    void largeDeletion_leavesWhatADeletionKeyByKeyLeaves() {
        String[][] ranges = {{"k05", "k21"}, {"k1", "k1000"}, {"x", "y"}, {"a", ""}};
        try (StateHarness large = new StateHarness(temp.resolve("large"));
                StateHarness usual = new StateHarness(temp.resolve("usual"))) {
            for (int id = 1; id <= LEASES; id++) {
                large.run(lease(id));
                usual.run(lease(id));
            }
            for (int round = 0; round < ranges.length; round++) {
                fill(large, new SplittableRandom(round), 250);
                fill(usual, new SplittableRandom(round), 250);

                CommandResult done = large.run(large(ranges[round][0], ranges[round][1]));
                CommandResult expected = usual.run(delete(ranges[round][0], ranges[round][1]));

                assertThat(done.revision()).isEqualTo(expected.revision());
                assertThat(done.response()).isEqualTo(expected.response());
                assertThat(seen(large)).isEqualTo(seen(usual));
            }
            fill(large, new SplittableRandom(9), 50);
            fill(usual, new SplittableRandom(9), 50);
            // What the leases still carry shows in what their end deletes.
            for (int id = 1; id <= LEASES; id++) {
                assertThat(large.run(revoke(id)).revision())
                        .isEqualTo(usual.run(revoke(id)).revision());
            }
            assertThat(seen(large)).isEqualTo(seen(usual));

            long compacted = large.state.revision() - 60;
            large.run(compact(compacted));
            usual.run(compact(compacted));
            large.runBackground();
            usual.runBackground();
            assertThat(seen(large)).isEqualTo(seen(usual));
        }
    }

    @Test
    void largeDeletion_amongOtherCommandsOfItsEntry_seesThoseBeforeItAndIsSeenByThoseBehind() {
        try (StateHarness node = new StateHarness(temp.resolve("state"))) {
            node.applyEntry(
                    1,
                    node.entry(List.of(put("a", "1"), put("b", "1"), large("a", "c"), put("b", "2"), put("c", "1"))));
            node.state.endOfBatch();

            assertThat(((DeleteRangeResponse) node.results.get(2).response()).getDeleted())
                    .isEqualTo(2);
            ReadView view = node.state.acquireView();
            var left = view.range(all().build()).toResponse().getKvsList();
            assertThat(left).extracting(kv -> kv.getKey().toStringUtf8()).containsExactly("b", "c");
            assertThat(left.get(0).getVersion()).isEqualTo(1);
            view.close();
        }
    }

    @Test
    void crashBeforeTheNextFlush_leavesNothingOfTheDeletion_andTheLogBringsItAgain() throws Exception {
        try (StateHarness node = new StateHarness(temp.resolve("state"))) {
            node.run(lease(1));
            fill(node, new SplittableRandom(1), 400);
            node.state.flush();
            List<String> before = seen(node);
            ByteBuffer entry = node.entry(List.of(large("k1", "k2")));
            long index = node.state.appliedIndex() + 1;
            node.applyEntry(index, entry.duplicate());
            node.state.endOfBatch();

            Path copy = StateHarness.copyOf(node.directory, temp.resolve("copy"));
            Path unfinished = Files.createFile(copy.resolve("db-1").resolve("incoming-HISTORY-0"));
            try (StateHarness revived = new StateHarness(copy)) {
                assertThat(seen(revived)).isEqualTo(before);
                assertThat(unfinished).doesNotExist();
                revived.applyEntry(index, entry.duplicate());
                revived.state.endOfBatch();
                assertThat(seen(revived)).isEqualTo(seen(node));
            }
        }
    }

    @Test
    void deletionBeyondItsBounds_isRefusedAndChangesNothing() throws Exception {
        try (StateHarness node = new StateHarness(temp.resolve("state"))) {
            for (int id = 1; id <= LEASES; id++) {
                node.run(lease(id));
            }
            fill(node, new SplittableRandom(1), 400);
            List<String> before = seen(node);

            for (DeletionBounds small : List.of(
                    ENOUGH.toBuilder().setMaxKeys(50).build(),
                    ENOUGH.toBuilder().setMaxBytes(1_000).build(),
                    ENOUGH.toBuilder().setMaxLeases(LEASES - 1).build())) {
                assertThat(node.run(delete("k", "l").setDeletionBounds(small)).rejection())
                        .isEqualTo(KvError.DELETES_TOO_MUCH);
            }

            assertThat(seen(node)).isEqualTo(before);
            assertThat(tables(node)).noneMatch(name -> name.startsWith("incoming"));
            assertThat(node.run(large("k", "l")).rejection()).isNull();
        }
    }

    @Test
    void historyOfMoreThanIsReadAtOnce_isReadAloneAndInPart() {
        try (StateHarness node = new StateHarness(temp.resolve("state"))) {
            node.run(put("k1", "v".repeat(1_000)));
            node.run(put("k2", "v".repeat(1_000)));
            node.run(put("k3", "v"));
            long deleted = node.run(large("k", "l")).revision();
            ChangeChunk.Limit limit = new ChangeChunk.Limit(100, 100_000, 1_500);
            Set<String> without = new TreeSet<>();
            ChangeHistory.ChangeFilter previousAtFirst = new ChangeHistory.ChangeFilter() {
                @Override
                public Part of(long revision, ByteString key) {
                    return without.contains(key.toStringUtf8()) ? Part.CHANGE : Part.WITH_PREVIOUS;
                }

                @Override
                public void leftOut(long revision, ByteString key) {
                    assertThat(revision).isEqualTo(deleted);
                    without.add(key.toStringUtf8());
                }
            };
            ReadView view = node.state.acquireView();

            ChangeChunk before = view.changes(2, limit, previousAtFirst);
            assertThat(before.to()).isEqualTo(deleted - 1);
            assertThat(before.changes()).hasSize(3).allMatch(change -> change.put() != null);

            ChangeChunk alone = view.changes(deleted, limit, previousAtFirst);
            assertThat(alone.to()).isEqualTo(deleted);
            assertThat(alone.changes())
                    .extracting(change -> change.previous() == null)
                    .containsExactly(false, true, false);
            view.close();
        }
    }

    /** Returns a state whose leases exceed its limits if {@code limitBytes} is small, as leases from etcd may. */
    private StateHarness withLeases(String name, long limitBytes) {
        return withLeases(name, limitBytes, DeduplicationLimits.DEFAULT);
    }

    /** Returns a state that deletes 53 keys or more in bulk. */
    private StateHarness inBulk() {
        return withLeases("bulk", 64 << 20, new DeduplicationLimits(100, 10_000, 10_000));
    }

    private StateHarness withLeases(String name, long limitBytes, DeduplicationLimits deduplication) {
        try (StateHarness node = new StateHarness(temp.resolve(name))) {
            for (int id = 1; id <= LEASES; id++) {
                node.run(lease(id));
            }
            fill(node, new SplittableRandom(1), 900);
            node.run(leased("k150x", "old", 1));
            node.run(leased("k151x", "old", 1));
        }
        StateLimits usual = StateHarness.smallLimits();
        return new StateHarness(
                temp.resolve(name),
                new StateLimits(
                        new StateLimits.Batch(1 << 20, 1000, limitBytes),
                        usual.flush(),
                        usual.memory(),
                        usual.maintenance(),
                        deduplication));
    }

    private static List<Command.Builder> revokeAmongWrites() {
        return amongWrites(revoke(1));
    }

    private static List<Command.Builder> amongWrites(Command.Builder deletion) {
        return List.of(
                leased("k150x", "new", 1), delete("k151x", "k151y"), put("m", "1"), deletion, put("k150x", "again"));
    }

    static List<Command> deletionsOfManyKeys() {
        return List.of(revoke(1).build(), delete("k100", "k250").build());
    }

    @ParameterizedTest
    @MethodSource("deletionsOfManyKeys")
    void deletionOfManyKeys_keepsNoChangesInMemory_andLeavesWhatADeletionKeyByKeyLeaves(Command deletion) {
        try (StateHarness bulk = inBulk();
                StateHarness usual = withLeases("usual", 64 << 20)) {
            for (StateHarness node : List.of(bulk, usual)) {
                node.applyEntry(node.state.appliedIndex() + 1, node.entry(amongWrites(deletion.toBuilder())));
                node.state.endOfBatch();
            }

            assertThat(bulk.changes).extracting(batch -> batch.changes().size()).containsExactly(0, 1);
            assertThat(bulk.results.get(3).response())
                    .isEqualTo(usual.results.get(3).response());
            assertThat(seen(bulk)).isEqualTo(seen(usual));
        }
    }

    @ParameterizedTest
    @MethodSource("deletionsOfManyKeys")
    void deletionOfManyKeys_crashBeforeTheNextFlush_isUndoneAndReplayed(Command deletion) throws Exception {
        try (StateHarness node = inBulk()) {
            List<String> before = seen(node);
            ByteBuffer entry = node.entry(amongWrites(deletion.toBuilder()));
            long index = node.state.appliedIndex() + 1;
            node.applyEntry(index, entry.duplicate());
            node.state.endOfBatch();

            try (StateHarness revived =
                    new StateHarness(StateHarness.copyOf(node.directory, temp.resolve("copy")), node.limits)) {
                assertThat(seen(revived)).isEqualTo(before);
                revived.applyEntry(index, entry.duplicate());
                revived.state.endOfBatch();
                assertThat(seen(revived)).isEqualTo(seen(node));
            }
        }
    }

    @Test
    void deletionOfManyKeys_afterACompaction_leavesEarlierChangesToTheWatchers() {
        try (StateHarness node = inBulk()) {
            Command.Builder compaction = Command.newBuilder();
            compaction.getCompactionBuilder().setRevision(2);

            node.applyEntry(node.state.appliedIndex() + 1, node.entry(List.of(put("m", "1"), compaction, revoke(1))));
            node.state.endOfBatch();

            assertThat(node.changes).extracting(AppliedChanges::areOnDisk).containsExactly(false, true);
        }
    }

    @Test
    void deletionInANumberedBatch_isInBulkOnlyIfItEndsTheBatchAnyway() {
        try (StateHarness node = inBulk()) {
            List<Integer> executed = new ArrayList<>();
            // The first deletion is too small to end its batch. The other two end it, key by key and in bulk.
            for (Command.Builder deletion :
                    List.of(delete("k000", "k020"), delete("k020", "k072"), delete("k072", "l"))) {
                NumberedBatch.Builder batch =
                        NumberedBatch.newBuilder().setWriter("w").setSequence(executed.size() + 1);
                batch.addWritesBuilder().setCommand(deletion);
                batch.addWritesBuilder().setCommand(put("m", "1"));
                CommandResult result = node.run(3, Command.newBuilder().setBatch(batch));
                executed.add(((BatchResponse) result.response()).getResultsCount());
            }

            assertThat(executed).containsExactly(2, 1, 1);
            assertThat(node.changes).extracting(AppliedChanges::areOnDisk).containsExactly(false, false, true);
        }
    }

    @Test
    void leaseBeyondTheLimits_endsPastTheMemory_andLeavesWhatAnyOtherLeaseLeaves() {
        try (StateHarness large = withLeases("large", 5_000);
                StateHarness usual = withLeases("usual", 64 << 20)) {
            for (StateHarness node : List.of(large, usual)) {
                node.applyEntry(node.state.appliedIndex() + 1, node.entry(revokeAmongWrites()));
                node.state.endOfBatch();
                node.run(revoke(2));
                assertThat(node.results).allMatch(result -> result.rejection() == null);
            }

            assertThat(large.changes).extracting(AppliedChanges::areOnDisk).containsExactly(true, false, true);
            assertThat(large.leaseEvents).isEqualTo(usual.leaseEvents);
            assertThat(seen(large)).isEqualTo(seen(usual));
        }
    }

    @Test
    void leaseBeyondTheLimits_endsItsNumberedBatch() {
        try (StateHarness node = withLeases("large", 5_000)) {
            NumberedBatch.Builder batch =
                    NumberedBatch.newBuilder().setWriter("w").setSequence(1);
            revokeAmongWrites().forEach(write -> batch.addWritesBuilder().setCommand(write));

            CommandResult result = node.run(3, Command.newBuilder().setBatch(batch));

            assertThat(((BatchResponse) result.response()).getResultsList())
                    .hasSize(4)
                    .noneMatch(WriteResult::hasRejected);
            assertThat(seen(node)).contains("of lease 1: []");
        }
    }

    @Test
    void crashAfterTheEndOfALargeLease_putsItsKeysBack_andTheLogEndsItAgain() throws Exception {
        try (StateHarness node = withLeases("large", 5_000)) {
            node.run(leased("k151x", "mid", 1)); // not flushed yet
            List<String> before = seen(node);
            ByteBuffer entry = node.entry(revokeAmongWrites());
            long index = node.state.appliedIndex() + 1;
            node.applyEntry(index, entry.duplicate());
            node.state.endOfBatch();

            try (StateHarness revived =
                    new StateHarness(StateHarness.copyOf(node.directory, temp.resolve("copy")), node.limits)) {
                assertThat(seen(revived)).isEqualTo(before);
                revived.applyEntry(index, entry.duplicate());
                revived.state.endOfBatch();
                assertThat(seen(revived)).isEqualTo(seen(node));
            }
        }
    }

    private static List<String> tables(StateHarness node) throws IOException {
        try (Stream<Path> files = Files.list(node.directory.resolve("db-1"))) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
