package io.lockstep.node.state.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Share;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only the stored rows show, and the bounds that are too high to reach by commands. */
class ShareTableTest {
    private static final ByteString PREFIX = ByteString.copyFromUtf8("c/");
    private static final ByteString KEY = ByteString.copyFromUtf8("c/k");
    private static final Command NOW = Command.newBuilder()
            .setProposerWallMillis(1_000)
            .setTendShare(PREFIX)
            .build();
    private static final VisibleKeyWriter UNTOUCHED = new VisibleKeyWriter() {
        @Override
        public void put(ByteString key, ByteString value) {
            throw new AssertionError(key);
        }

        @Override
        public void delete(ByteString key) {
            throw new AssertionError(key);
        }
    };

    private final StorageMemory memory = new StorageMemory(8 << 20, 4 << 20);
    private Database database;
    private ApplyBatch batch;

    @BeforeEach
    void open(@TempDir Path temp) {
        database = Database.open(temp, memory);
        batch = new ApplyBatch(database);
    }

    @AfterEach
    void close() {
        database.close();
        memory.close();
    }

    /** Returns a table whose record claims this many deletions, and whose peer has confirmed up to this number. */
    private ShareTable table(long deletions, long settled) {
        Share share = Share.newBuilder()
                .setPrefix(PREFIX)
                .setSite("a")
                .setOrigin(1)
                .setRetentionMillis(60_000)
                .setDeletions(deletions)
                .addPeers(Peer.newBuilder().setSite("b").setSettled(settled))
                .build();
        batch.put(ColumnFamily.META, ShareRows.recordKey(share), share.toByteArray());
        return new ShareTable(batch, UNTOUCHED);
    }

    private static void delete(ShareTable table, String key) {
        table.recordWrite(new ShareTable.Write(ByteString.copyFromUtf8(key), ByteString.EMPTY, null, 0), NOW);
    }

    private List<Integer> storedValueSizes() {
        List<Integer> sizes = new ArrayList<>();
        try (Cursor rows = batch.cursor(ColumnFamily.META, new byte[0], null)) {
            for (; rows.valid(); rows.next()) {
                sizes.add(rows.value().length);
            }
        }
        return sizes;
    }

    @Test
    void key_writtenOften_hasOneRowAndOneIndexEntryWithoutItsValue() {
        ShareTable table = table(0, 0);
        ByteString value = ByteString.copyFrom(new byte[1_000]);
        for (int i = 0; i < 3; i++) {
            table.recordWrite(new ShareTable.Write(KEY, i == 0 ? null : value, value, 0), NOW);
        }

        assertThat(storedValueSizes()).as("with the prefix's record").hasSize(3).allMatch(size -> size < 60);
    }

    @Test
    void deletions_aboveTheSoftBound_areForgottenEarlyButOnlyIfConfirmed() {
        ShareTable table = table(ShareLimits.MANY_DELETIONS, 1);
        delete(table, "c/confirmed");
        delete(table, "c/unconfirmed");

        Share share = table.collectGarbage(NOW);

        assertThat(share.getForgotten()).isEqualTo(1);
        assertThat(share.getDeletions()).isEqualTo(ShareLimits.MANY_DELETIONS + 1);
        assertThat(storedValueSizes())
                .as("the record, one row and its two index entries")
                .hasSize(4);
    }

    @Test
    void deletion_atTheHardBound_isRejected() {
        ShareTable table = table(ShareLimits.MAX_DELETIONS - 1, 0);
        delete(table, "c/last");

        assertThatThrownBy(() -> delete(table, "c/more")).hasMessageContaining("20000000 deletions wait for a peer");
    }

    @Test
    void deletions_withKeysOfSeveralPages_areForgottenInOneStep() {
        ShareTable table = table(ShareLimits.MANY_DELETIONS, 4);
        for (int i = 0; i < 5; i++) {
            delete(table, "c/" + i + "k".repeat(ShareLimits.PAGE_BYTES / 3));
        }
        batch.commitCommand();

        Share after = table.collectGarbage(NOW);

        assertThat(after.getForgotten()).isEqualTo(4);
        assertThat(after.getDeletions()).isEqualTo(ShareLimits.MANY_DELETIONS + 1);
    }
}
