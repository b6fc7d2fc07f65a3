package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.lease.LeaseLimits;
import io.lockstep.node.state.lease.LeaseTable;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.OpenDatabase;
import io.lockstep.proto.site.SiteRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** A stored state with the keys k0000, k0001, …, for tests of readers. Each value repeats the last digit of its key. */
public final class StoredKeys implements AutoCloseable {
    private final OpenDatabase opened;
    private final MvccWriter writer;

    public StoredKeys(Path folder, int count, int valueBytes) throws IOException {
        opened = OpenDatabase.in(Files.createDirectories(folder));
        ApplyBatch batch = new ApplyBatch(opened.database());
        writer = new MvccWriter(batch, RevisionBounds.NEW_STORE, 8 << 20);
        byte[] value = new byte[valueBytes];
        for (int i = 0; i < count; i++) {
            ByteString key = ByteString.copyFromUtf8(String.format("k%04d", i));
            Arrays.fill(value, (byte) ('0' + i % 10));
            writer.put(key, ByteString.copyFrom(value), 0, writer.newest(key));
            writer.commitCommand();
        }
        batch.write();
    }

    public void changeLeases(Consumer<LeaseTable> change) {
        ApplyBatch batch = new ApplyBatch(opened.database());
        change.accept(new LeaseTable(batch, LeaseLimits.NONE));
        batch.commitCommand();
        batch.write();
    }

    /** Returns a new view, which the caller must close. */
    public ReadView view() {
        return new SnapshotReadView(
                opened.database().snapshot(),
                writer.revisions(),
                new StatePosition(1, 1, 1),
                new ClusterMetadata(1, List.of(), Set.of(), List.of(), SiteRecord.getDefaultInstance(), List.of()),
                Permissions.NONE,
                writer.counts(),
                writer.regressionIndex());
    }

    @Override
    public void close() {
        opened.close();
    }
}
