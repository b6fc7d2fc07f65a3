package io.lockstep.node.state.share.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.share.RestoredLinkDisabler;
import io.lockstep.node.state.share.ShareReader;
import io.lockstep.node.state.share.ShareTable;
import io.lockstep.node.state.share.VisibleKeyWriter;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.StoredRow;
import io.lockstep.proto.log.StoredVersion;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Version;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Runs the real {@link ShareTable} on a batch that is never written, which is hundreds of times faster than opening a
 * database for each site. Only the ordinary keys are imitated. {@link DiskReplica} shows that the imitation is faithful.
 */
final class MemoryStore implements VisibleKeyWriter {
    /** The start of all rows and indexes, and that of the rows of the first shared prefix, as on the disk. */
    private static final String ROWS_AND_INDEXES = "s/";

    private static final String ROWS = ROWS_AND_INDEXES + "\0r";

    private final Database empty;
    private final int level;
    private ApplyBatch batch;
    private ShareTable table;
    private long keyChanges;

    MemoryStore(Database empty, int level) {
        this.level = level;
        this.empty = empty;
        this.batch = new ApplyBatch(empty);
        this.table = new ShareTable(batch, this);
        table.useTermIds(level >= 4);
    }

    /** Returns why the command was rejected, if it was. */
    Optional<KvException.Rejected> run(Command command) {
        try {
            execute(command);
        } catch (KvException.Rejected rejected) {
            table.rollBackCommand();
            batch.rollBackCommand();
            return Optional.of(rejected);
        }
        table.commitCommand();
        table.endBatch();
        batch.commitCommand();
        if (batch.mustBeWritten()) {
            // The only range that a command deletes here is that of the rows, when the site joins as a copy.
            batch = copyOfBatch(key -> !key.startsWith(ROWS_AND_INDEXES));
            restart();
        }
        return Optional.empty();
    }

    private void execute(Command command) {
        if (command.hasChangeShare()) {
            table.change(command);
        } else if (command.hasMergePage()) {
            table.merge(command);
        } else if (command.hasTendShare()) {
            table.collectGarbage(command);
        } else if (command.hasResolve()) {
            table.resolve(command);
        } else {
            Writes.changes(command, this).forEach((key, value) -> write(bytes(key), value, command));
        }
    }

    private void write(ByteString key, String value, Command command) {
        String before = value(key.toStringUtf8());
        if (value == null) {
            delete(key);
        } else {
            put(key, bytes(value));
        }
        if (table.isShared(key)) {
            table.recordWrite(new ShareTable.Write(key, bytes(before), bytes(value), 0), command);
        }
    }

    @Override
    public void put(ByteString key, ByteString value) {
        keyChanges++;
        KeyValue stored = KeyValue.newBuilder().setValue(value).build();
        batch.put(ColumnFamily.CURRENT, key.toByteArray(), stored.toByteArray());
    }

    @Override
    public void delete(ByteString key) {
        keyChanges++;
        batch.delete(ColumnFamily.CURRENT, key.toByteArray());
    }

    /** Forgets all that is not stored. */
    void restart() {
        table = new ShareTable(batch, this);
        table.useTermIds(level >= 4);
    }

    void beginTerm(long mark) {
        if (level >= 4) {
            table.beginTerm(mark);
            table.commitCommand();
            table.endBatch();
            batch.commitCommand();
        }
    }

    MemoryStore backup() {
        MemoryStore backup = new MemoryStore(empty, level);
        backup.batch = copyOfBatch(key -> true);
        return backup;
    }

    /** Returns the store of a cluster that is restored from this backup. */
    MemoryStore restored() {
        MemoryStore restored = backup();
        ShareTable.restore(restored.batch, false);
        RestoredLinkDisabler.cut(restored.batch);
        restored.batch.commitCommand();
        restored.restart();
        return restored;
    }

    private ApplyBatch copyOfBatch(Predicate<String> keeps) {
        ApplyBatch copy = new ApplyBatch(empty);
        for (ColumnFamily family : List.of(ColumnFamily.META, ColumnFamily.CURRENT)) {
            try (Cursor rows = batch.cursor(family, new byte[0], null)) {
                for (; rows.valid(); rows.next()) {
                    if (keeps.test(text(rows.key()))) {
                        copy.put(family, rows.key(), rows.value());
                    }
                }
            }
        }
        copy.commitCommand();
        return copy;
    }

    /** Counts the changes of ordinary keys. It grows whenever a real store's revision does. */
    long keyChanges() {
        return keyChanges;
    }

    List<Share> shares() {
        return table.shares();
    }

    ShareReader reader(long clusterId) {
        return new ShareReader(batch, table.shares(), clusterId);
    }

    /** Returns null if the key is absent. */
    String value(String key) {
        byte[] stored = batch.get(ColumnFamily.CURRENT, bytes(key).toByteArray());
        return stored == null ? null : valueIn(stored);
    }

    /** Returns the keys of {@code [from, to)} with their values. */
    Map<String, String> keys(String from, String to) {
        Map<String, String> keys = new TreeMap<>();
        try (Cursor rows = batch.cursor(
                ColumnFamily.CURRENT, bytes(from).toByteArray(), bytes(to).toByteArray())) {
            for (; rows.valid(); rows.next()) {
                keys.put(text(rows.key()), valueIn(rows.value()));
            }
        }
        return keys;
    }

    /** Returns the versions in the key's row, the visible one first. Their values are not reliable. */
    List<Version> versions(String key) {
        byte[] stored = batch.get(ColumnFamily.META, bytes(ROWS + key).toByteArray());
        return stored == null
                ? List.of()
                : parse(StoredRow.parser(), stored).getVersionsList().stream()
                        .map(StoredVersion::getVersion)
                        .toList();
    }

    private static String valueIn(byte[] stored) {
        return parse(KeyValue.parser(), stored).getValue().toStringUtf8();
    }

    private static <M> M parse(Parser<M> parser, byte[] stored) {
        try {
            return parser.parseFrom(stored);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(byte[] bytes) {
        return ByteString.copyFrom(bytes).toStringUtf8();
    }

    static ByteString bytes(String text) {
        return text == null ? null : ByteString.copyFromUtf8(text);
    }
}
