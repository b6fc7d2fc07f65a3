package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.node.state.mvcc.AllChangesFilter;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.ChangeStamp;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.DeletionBounds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invariant A6, on the state machine alone. */
final class StampsTest {
    @TempDir
    Path temp;

    private final List<ReplicatedState> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(ReplicatedState::close);
    }

    private ReplicatedState open() {
        Path folder = temp.resolve("" + opened.size());
        opened.add(ReplicatedState.open(
                new StateConfig(folder, 1, 0, 0, List.of(), StateLimits.defaults()), ApplyListener.NONE));
        return opened.get(opened.size() - 1);
    }

    private static void apply(ReplicatedState state, int level, long millis, Command.Builder command) {
        CommandBatch batch = CommandBatch.newBuilder()
                .setFeatureLevel(level)
                .setTimeMillis(millis)
                .addCommands(command)
                .build();
        state.apply(
                state.appliedIndex() + 1,
                1,
                ByteString.copyFrom(new byte[] {1}).concat(batch.toByteString()).asReadOnlyByteBuffer());
        state.endOfBatch();
    }

    private static Command.Builder put(String key, int bytes) {
        return Command.newBuilder().setPut(putRequest(key, ByteString.copyFrom(new byte[bytes])));
    }

    private static List<String> stamps(ReplicatedState state, long from) {
        try (ReadView view = state.acquireView()) {
            return view
                    .changes(from, new ChangeChunk.Limit(100, 1 << 20, 1 << 20), new AllChangesFilter())
                    .changes()
                    .stream()
                    .map(change ->
                            change.stamp().millis() + " " + change.stamp().author())
                    .toList();
        }
    }

    private static List<Long> revisionsAt(ReplicatedState state, long... millis) {
        try (ReadView view = state.acquireView()) {
            return LongStream.of(millis)
                    .mapToObj(time -> view.revisionAt(request(time), () -> {}).getRevision())
                    .toList();
        }
    }

    private static RevisionAtRequest request(long millis) {
        return RevisionAtRequest.newBuilder()
                .setTimeMillis(millis)
                .setNowMillis(1000)
                .build();
    }

    @Test
    void history_namesEachAuthor_fromLevel4On() {
        ReplicatedState state = open();
        apply(state, 3, 10, put("old", 1).setUser("ada"));
        apply(state, 4, 20, put("k", 1).setUser("ada"));
        apply(state, 1, 30, put("k", 1).setCaller("client 10.0.0.7"));
        apply(state, 1, 40, put("l", 1).setUser("é".repeat(99)));
        apply(
                state,
                2,
                50,
                Command.newBuilder()
                        .setUser("bob")
                        .setDeletionBounds(
                                DeletionBounds.newBuilder().setMaxKeys(9).setMaxBytes(999))
                        .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))));

        assertThat(stamps(state, 1))
                .as("A6")
                .containsExactly(
                        "0 ", "20 user ada", "30 client 10.0.0.7", "40 user " + "é".repeat(34) + "...", "50 user bob");
        assertThat(revisionsAt(state, 19, 20, 29, 30, 99)).containsExactly(0L, 3L, 3L, 4L, 6L);
    }

    @Test
    void compaction_endsTheTimesBeforeIt_andKeepsTheStampAtIt() {
        ReplicatedState state = open();
        LongStream.of(10, 20, 30)
                .forEach(millis -> apply(state, 4, millis, put("k", 40_000).setUser("ada")));
        assertThat(revisionsAt(state, 9)).containsExactly(1L);

        apply(
                state,
                4,
                40,
                Command.newBuilder()
                        .setCompaction(CompactionRequest.newBuilder().setRevision(3)));
        state.compacted(3).join();
        state.compactFiles();

        assertThat(revisionsAt(state, 19, 20, 45)).containsExactly(0L, 3L, 4L);
        assertThat(stamps(state, 3)).containsExactly("20 user ada", "30 user ada");
    }

    @Test
    void stamps_changeNoHash_andCountForNoLimit() {
        ReplicatedState plain = open();
        ReplicatedState stamped = open();
        for (int i = 0; i < 3; i++) {
            apply(plain, 4, 0, put("k", i));
            apply(stamped, 4, 10, put("k", i).setUser("ada"));
        }
        try (ReadView one = plain.acquireView();
                ReadView other = stamped.acquireView()) {
            assertThat(other.hashKv(0)).isEqualTo(one.hashKv(0));
        }
        assertThat(countedBytes(new ChangeStamp(10, "user ada"))).as("A6").isEqualTo(countedBytes(ChangeStamp.UNKNOWN));
    }

    private long countedBytes(ChangeStamp stamp) {
        try (StorageMemory memory = new StorageMemory(8 << 20, 8 << 20)) {
            Database database = Database.open(temp.resolve("count-" + stamp.millis()), memory);
            ApplyBatch batch = new ApplyBatch(database);
            MvccWriter writer = new MvccWriter(batch, RevisionBounds.NEW_STORE, Long.MAX_VALUE);
            writer.stamp(stamp);
            writer.put(ByteString.copyFromUtf8("k"), ByteString.EMPTY, 0, null);
            database.close();
            return batch.commandBytes();
        }
    }
}
