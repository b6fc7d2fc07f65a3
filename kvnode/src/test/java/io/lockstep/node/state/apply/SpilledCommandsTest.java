package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.OpenDatabase;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.DeletionBounds;
import io.lockstep.proto.log.NumberedBatch;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that is written in pieces has the outcome of one that is not, and is as atomic. */
class SpilledCommandsTest {
    private static final int KEYS = 100;
    private static final Command REVOKE = Command.newBuilder()
            .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(1))
            .build();

    @TempDir
    Path temp;

    private StateHarness open(String name, long pieceBytes) {
        StateLimits usual = StateHarness.smallLimits();
        StateLimits.Batch batch = new StateLimits.Batch(1 << 20, 1000, 80_000, pieceBytes);
        StateHarness node = new StateHarness(
                temp.resolve(name), new StateLimits(batch, usual.flush(), usual.memory(), usual.maintenance()));
        node.timeMillis = 1_000;
        return node;
    }

    private static Command.Builder grant() {
        return Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(60));
    }

    private static void apply(StateHarness node, Stream<Command.Builder> commands) {
        node.applyEntry(node.state.appliedIndex() + 1, node.entry(commands.toList()));
        node.state.endOfBatch();
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 20_000})
    @Tag("full")
    void randomCommands_inPieces_haveTheSameResultsAndRows(int pieceBytes) throws IOException {
        try (StateHarness small = open("small", pieceBytes);
                StateHarness large = open("large", Long.MAX_VALUE)) {
            for (StateHarness node : List.of(small, large)) {
                Join.Builder join = Join.newBuilder()
                        .setSite("a")
                        .addPeers(Peer.newBuilder().setSite("b").addEndpoints("b:2379"));
                node.run(
                                4,
                                SharingState.change(
                                                ChangeShareRequest.newBuilder().setJoin(join))
                                        .setProposerWallMillis(1))
                        .requireAccepted();
                SplittableRandom random = new SplittableRandom(pieceBytes);
                for (int entry = 0; entry < Integer.getInteger("spill.entries", 20); entry++) {
                    apply(node, Stream.generate(() -> command(random)).limit(4));
                }
            }
            assertThat(outcomes(small)).isEqualTo(outcomes(large));
            assertThat(rows(small)).isEqualTo(rows(large));
            assertThat(count(small)).isEqualTo(count(large));
            assertThat(small.changes.stream().mapToLong(AppliedChanges::puts).sum())
                    .isEqualTo(large.changes.stream()
                            .mapToLong(AppliedChanges::puts)
                            .sum());
            assertThat(small.changes).anyMatch(AppliedChanges::areOnDisk);
            assertThat(small.results)
                    .extracting(CommandResult::rejection)
                    .contains(null, KvError.DUPLICATE_KEY, KvError.COMMAND_CHANGES_TOO_MUCH);
            assertThat(small.directory.toFile().list()).containsExactlyInAnyOrder("CURRENT", "FORMAT", "db-1");
            assertThat(small.directory.resolve("db-1")).isDirectoryNotContaining("glob:**/incoming-*");
        }
    }

    private static Command.Builder command(SplittableRandom random) {
        if (random.nextInt(3) > 0) {
            return write(random);
        }
        NumberedBatch.Builder batch =
                NumberedBatch.newBuilder().setWriter("w" + random.nextInt()).setSequence(1);
        if (random.nextBoolean()) {
            batch.addWritesBuilder()
                    .getCommandBuilder()
                    .setDeleteRange(deletion(random).setPrevKv(false))
                    .setDeletionBounds(DeletionBounds.newBuilder()
                            .setMaxKeys(KEYS)
                            .setMaxBytes(1 << 30)
                            .setMaxLeases(1));
        }
        IntStream.range(0, 6).forEach(_ -> batch.addWritesBuilder().setCommand(write(random)));
        return Command.newBuilder().setBatch(batch);
    }

    private static Command.Builder write(SplittableRandom random) {
        return switch (random.nextInt(16)) {
            case 0 -> REVOKE.toBuilder();
            case 1, 2, 3 -> grant();
            case 4, 5 -> Command.newBuilder().setDeleteRange(deletion(random));
            default -> StateHarness.txn(txn(random));
        };
    }

    private static TxnRequest.Builder txn(SplittableRandom random) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int step = random.nextInt(16); step >= 0; step--) {
            switch (random.nextInt(16)) {
                case 0 -> txn.addSuccessBuilder().setRequestDeleteRange(deletion(random));
                case 1, 2 ->
                    txn.addSuccessBuilder()
                            .setRequestRange(all().setKey(bytes(key(random))).setLimit(2));
                default -> txn.addSuccessBuilder().setRequestPut(randomPut(random));
            }
        }
        return txn;
    }

    private static PutRequest.Builder randomPut(SplittableRandom random) {
        String key = key(random);
        return PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes("v".repeat(random.nextInt(12) == 0 ? 33_000 : random.nextInt(2_000))))
                .setLease(key.startsWith("a") ? random.nextInt(2) : 0)
                .setPrevKv(random.nextBoolean());
    }

    private static DeleteRangeRequest.Builder deletion(SplittableRandom random) {
        return DeleteRangeRequest.newBuilder()
                .setKey(bytes(key(random)))
                .setRangeEnd(bytes(key(random)))
                .setPrevKv(random.nextBoolean());
    }

    /** Keys below {@code c/} are shared. */
    private static String key(SplittableRandom random) {
        return "abc".charAt(random.nextInt(3)) + "/" + random.nextInt(KEYS / 3);
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setRangeEnd(bytes("\0"));
    }

    private static long count(StateHarness node) {
        try (ReadView view = node.state.acquireView()) {
            long scanned = view.range(all().build()).encodedKvs().size();
            assertThat(view.range(all().setCountOnly(true).build()).count()).isEqualTo(scanned);
            return scanned;
        }
    }

    private static List<String> outcomes(StateHarness node) {
        return node.results.stream()
                .map(result -> result.revision() + " " + result.rejection() + " " + Objects.hashCode(result.response()))
                .toList();
    }

    private List<String> rows(StateHarness node) throws IOException {
        Path folder = Files.createTempDirectory(temp, "rows");
        node.state.checkpoint(folder.resolve("db"));
        return rowsIn(folder);
    }

    private static List<String> rowsIn(Path folder) {
        List<String> rows = new ArrayList<>();
        try (OpenDatabase copy = OpenDatabase.in(folder)) {
            Stream.of(ColumnFamily.values()).filter(copy.database()::has).forEach(family -> {
                try (Cursor row = copy.database().cursor(family, new byte[0], null)) {
                    for (; row.valid(); row.next()) {
                        rows.add(family + " " + HexFormat.of().formatHex(row.key()) + " "
                                + Arrays.hashCode(row.value()));
                    }
                }
            });
        }
        return rows;
    }

    private StateHarness withLeasedKeys() {
        StateHarness node = open("state", 5_000);
        node.run(grant());
        apply(
                node,
                IntStream.range(0, KEYS)
                        .mapToObj(key -> put("k" + key, "v")
                                .mergePut(PutRequest.newBuilder().setLease(1).build())));
        return node;
    }

    @Test
    void failureBetweenPieces_leavesNothingOfTheCommand_andTheLogBringsItAgain() throws IOException {
        List<String> before;
        try (StateHarness node = withLeasedKeys()) {
            before = rows(node);
            node.onLeaseEnded = () -> {
                node.state.flush();
                throw new IllegalStateException("planted");
            };
            assertThatThrownBy(() -> node.run(REVOKE.toBuilder())).hasMessageContaining("planted");
        }
        Files.createDirectory(temp.resolve("state/db-7.tmp"));
        try (StateHarness node = open("state", 5_000)) {
            assertThat(rows(node)).isEqualTo(before);
            assertThat(node.directory.toFile().list()).containsExactlyInAnyOrder("CURRENT", "FORMAT", "db-2");
            node.run(REVOKE.toBuilder()).requireAccepted();
            assertThat(count(node)).isZero();
        }
    }

    @Test
    void crashAfterTheLastPiece_leavesTheWholeCommand() throws IOException {
        try (StateHarness node = withLeasedKeys()) {
            node.onLeaseEnded = node.state::flush;
            node.run(REVOKE.toBuilder());
            try (StateHarness revived = new StateHarness(StateHarness.copyOf(node.directory, temp.resolve("copy")))) {
                assertThat(rows(revived)).isEqualTo(rows(node));
            }
        }
    }

    @Test
    void readersAndBackups_betweenPieces_seeNoPartOfTheCommand() throws Exception {
        try (StateHarness node = withLeasedKeys()) {
            FutureTask<?> backup = new FutureTask<>(() -> node.state.freeze(temp.resolve("db")));
            Thread thread = new Thread(backup);
            node.onLeaseEnded = () -> {
                node.state.compactFiles(); // which renews the view's snapshot
                assertThat(count(node)).isEqualTo(KEYS);
                thread.start();
                while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
                    Thread.onSpinWait();
                }
            };
            node.run(REVOKE.toBuilder());
            backup.get();
            thread.join();
            assertThat(rowsIn(temp)).isEqualTo(rows(node));
        }
    }
}
