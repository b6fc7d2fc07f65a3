package io.lockstep.node.state.mvcc;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scan before a deletion decides exactly as a deletion key by key would, and changes nothing if it rejects. */
class DeletionBoundTest {
    private static final KeyRange ALL = KeyRange.of(copyFromUtf8("a"), copyFromUtf8("z"));

    private WrittenStore store;

    @BeforeEach
    void writeKeys(@TempDir Path temp) {
        store = new WrittenStore(temp);
        store.writer.storeApartFrom(1_000);
        store.put("b");
        store.put("c\0with\0zeros");
        store.put("d", ByteString.copyFrom(new byte[5_000]));
        store.writer.endBatch();
        store.batch.write();
    }

    @AfterEach
    void close() {
        store.close();
    }

    private MvccWriter boundedTo(long bytes) {
        store.batch.rollBackCommand();
        MvccWriter writer = new MvccWriter(store.batch, store.writer.revisions(), bytes);
        writer.stamp(new ChangeStamp(1_000, "alice"));
        return writer;
    }

    private void assertRejected(MvccWriter writer, KvError error) {
        long before = store.batch.commandBytes();
        assertThatThrownBy(() -> writer.delete(ALL, old -> {})).hasMessage(error.text());
        assertThat(store.batch.commandBytes()).isEqualTo(before);
    }

    @Test
    void deletion_isAcceptedUpToTheLastByteOfItsChanges() {
        boundedTo(Long.MAX_VALUE).delete(ALL, old -> {});
        long changedBytes = store.batch.commandBytes();

        assertThat(boundedTo(changedBytes).delete(ALL, old -> store.batch.count(1)))
                .isEqualTo(3);
        assertRejected(boundedTo(changedBytes - 1), KvError.COMMAND_CHANGES_TOO_MUCH);
    }

    @ParameterizedTest
    @CsvSource({
        "a, 5000, COMMAND_CHANGES_TOO_MUCH", // the stored size comes first
        "a, 5200, DUPLICATE_KEY",
        "e, 5200, COMMAND_CHANGES_TOO_MUCH",
        "e, 9000, DUPLICATE_KEY"
    })
    void deletion_thatBreaksTwoRules_getsTheErrorOfTheFirst(String putKey, long boundBytes, KvError error) {
        MvccWriter writer = boundedTo(boundBytes);
        writer.put(copyFromUtf8(putKey), ByteString.EMPTY, 0, null);
        assertRejected(writer, error);
    }
}
