package io.lockstep.node.state.apply;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lockstep.api.AlarmMember;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.auth.UserImporter;
import io.lockstep.node.state.lease.LeaseLimits;
import io.lockstep.node.state.lease.LeaseTable;
import io.lockstep.node.state.mvcc.KeyHistoryImporter;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.site.SiteUsers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds a Lockstep state from etcd's data, using a bounded amount of memory. The caller performs these steps in order:
 *
 * <ol>
 *   <li>Add the rows of etcd's database.
 *   <li>Call {@link #attachKeys}.
 *   <li>Execute the commands of etcd's log.
 *   <li>Call {@link #finish}.
 * </ol>
 *
 * <p>A node does not start directly from the resulting state. Instead, {@link StateRestorer} restores it as if it came
 * from a backup. This class is not thread-safe.
 */
public final class EtcdImportStateBuilder implements AutoCloseable {
    private static final long MEMORY_BYTES = 64L << 20;
    private static final long BYTES_A_WRITE = 2L << 20;

    /**
     * Describes the finished state.
     *
     * @param digest a hash of all rows, which is equal only for equal states
     */
    public record Result(int format, RevisionBounds revisions, long keys, byte[] digest) {}

    private final StorageMemory memory = new StorageMemory(MEMORY_BYTES, MEMORY_BYTES);
    private final StateDependencies dependencies;
    private final Database database;
    private final ApplyBatch batch;
    private final KeyHistoryImporter keys;
    private final LeaseTable leases;
    private final EtcdReplayDivergenceCheck divergenceCheck = new EtcdReplayDivergenceCheck();
    private @Nullable MvccWriter writer;
    private @Nullable CommandExecutor executor;

    /**
     * Creates an empty state.
     *
     * @param directory where to create the state; must be absent or empty
     * @param compactRevision etcd's compact revision, or -1 if it was never compacted
     */
    public EtcdImportStateBuilder(Path directory, long clusterId, long compactRevision) throws IOException {
        StateConfig config = new StateConfig(directory, clusterId, 0, 0, List.of(), StateLimits.defaults());
        this.dependencies = new StateDependencies(config, ApplyListener.NONE, () -> 0, StateDirectory.open(directory));
        this.database = Database.open(dependencies.directory().newDatabase(), memory);
        this.batch = new ApplyBatch(database);
        this.keys = new KeyHistoryImporter(batch, compactRevision);
        this.leases = new LeaseTable(batch, LeaseLimits.NONE);
    }

    /** The directory with the files of the state. They are complete after {@link #finish} and {@link #close}. */
    public Path files() {
        return database.directory();
    }

    /** See {@link KeyHistoryImporter#add}. */
    public void change(Event event, int place) {
        keys.add(event, place);
        writeIfFull();
    }

    public void grant(LeaseGrantRequest lease) {
        leases.grant(lease.getID(), Math.min(lease.getTTL(), LeaseTable.MAX_TTL_SECONDS));
        writeIfFull();
    }

    public void users(SiteUsers users, long authRevision) {
        UserImporter.put(batch, users, authRevision);
    }

    /** Imports an alarm, because it affects the outcome of the commands in etcd's log. The restore clears it later. */
    public void raise(AlarmMember alarm) {
        StateMetadataRows.putAlarm(batch, alarm);
        writeIfFull();
    }

    /**
     * Attaches the keys to their leases. etcd keeps a key forever if its lease is missing, so a missing lease is
     * granted with the longest TTL.
     *
     * @return the number of missing leases
     */
    public long attachKeys() {
        batch.write();
        long[] lost = new long[1];
        keys.forEachNewest(kv -> {
            if (kv.lease() != 0) {
                if (!leases.has(kv.lease())) {
                    leases.grant(kv.lease(), LeaseTable.MAX_TTL_SECONDS);
                    lost[0]++;
                }
                leases.moved(ByteString.copyFrom(kv.key()), LeaseTable.Attachment.NONE, KeyCommands.load(kv));
                writeIfFull();
            }
        });
        batch.write();
        writer = new MvccWriter(
                batch, keys.revisions(), dependencies.limits().batch().commandChangeBytes());
        executor = new CommandExecutor(dependencies, batch, writer);
        return lost[0];
    }

    /**
     * Executes a command of etcd's log. A command that etcd rejected is rejected here too.
     *
     * @throws IllegalArgumentException if etcd's outcome may differ from ours
     */
    public void execute(Command command) {
        CommandExecutor on = Objects.requireNonNull(executor);
        divergenceCheck.before(command, on.alarms().raised(), on.auth().permissions());
        CommandExecutor.Outcome outcome = on.execute(command, 0, false);
        outcome.delivered().run();
        KvError rejection = outcome.rejection();
        if (rejection != null && !divergenceCheck.rejectsToo(command, rejection)) {
            throw new IllegalArgumentException(rejection.text());
        }
        writeIfFull();
    }

    public Result finish() {
        RevisionBounds revisions = Objects.requireNonNull(writer).revisions();
        int format = StateFormatVersion.of(FeatureLevel.GAPS); // so that a recovery keeps the history
        StateMetadataRows.putIdentity(
                batch,
                new StateMetadataRows.Identity(format, dependencies.config().clusterId()));
        StateMetadataRows.putPosition(batch, AppliedPosition.NOTHING, revisions);
        write();
        database.flush();
        Hasher digest = Hashing.sha256().newHasher();
        long count = hash(ColumnFamily.CURRENT, digest);
        List.of(ColumnFamily.HISTORY, ColumnFamily.LEASE, ColumnFamily.AUTH, ColumnFamily.META)
                .forEach(family -> hash(family, digest));
        return new Result(format, revisions, count, digest.hash().asBytes());
    }

    /** Adds all rows of a family to the digest, and returns their number. */
    private long hash(ColumnFamily family, Hasher digest) {
        long count = 0;
        try (Cursor rows = batch.longScan(family, new byte[0], null)) {
            for (; rows.valid(); rows.next(), count++) {
                byte[] key = rows.key();
                byte[] value = rows.value();
                digest.putInt(key.length).putBytes(key).putInt(value.length).putBytes(value);
            }
        }
        digest.putLong(count);
        return count;
    }

    private void writeIfFull() {
        if (batch.sizeBytes() >= BYTES_A_WRITE || batch.mustBeWritten()) {
            write();
        }
    }

    private void write() {
        if (writer != null) {
            writer.endBatch();
        }
        batch.write();
    }

    @Override
    public void close() {
        database.close();
        memory.close();
    }
}
