package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.OpenDatabase;
import java.nio.file.Path;

/** A new store that a test writes to directly. Its first change is revision 2. */
final class WrittenStore implements AutoCloseable {
    final Database database;
    final ApplyBatch batch;
    final MvccWriter writer;
    private final OpenDatabase opened;

    WrittenStore(Path folder) {
        opened = OpenDatabase.in(folder);
        database = opened.database();
        batch = new ApplyBatch(database);
        writer = new MvccWriter(batch, RevisionBounds.NEW_STORE, 64 << 20);
    }

    void put(String key) {
        put(key, ByteString.copyFromUtf8(key));
    }

    void put(String key, ByteString value) {
        ByteString k = ByteString.copyFromUtf8(key);
        writer.put(k, value, 0, writer.newest(k));
        writer.commitCommand();
    }

    void delete(String key) {
        writer.delete(KeyRange.of(ByteString.copyFromUtf8(key), ByteString.EMPTY), old -> {});
        writer.commitCommand();
    }

    @Override
    public void close() {
        opened.close();
    }
}
