package io.lockstep.node.state.mvcc;

import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.KeyJournal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys that the commands of a batch have changed, in order. Once the batch is spilled, further keys go to a
 * file, and their changes are read from history when they are needed. Apply thread only.
 */
final class BatchChanges {
    private record Hidden(byte[] key, int added) {}

    private final ApplyBatch batch;
    private List<KeyChange> held = new ArrayList<>();
    private final List<Hidden> hidden = new ArrayList<>();

    /** The current command's keys in {@link #held}. */
    private final Set<byte[]> commandKeys = new TreeSet<>(Arrays::compareUnsigned);

    /** The keys after {@link #held}, each with its effect on the number of keys. */
    private @Nullable KeyJournal journal;

    /** Where the current command's changes begin. */
    private int commandIndex;

    private long commandPosition;
    private int commandSize;
    private long commandPuts;
    private long puts;

    BatchChanges(ApplyBatch batch) {
        this.batch = batch;
    }

    /** Adds a change of the current command, whose rows the batch has. */
    void add(byte[] key, KeyChange change) {
        commandSize++;
        commandPuts += change.put() == null ? 0 : 1;
        if (batch.isSpilled()) {
            journal().add(key, RangeCountIndex.added(change));
        } else {
            held.add(change);
            commandKeys.add(key);
        }
    }

    /** Adds a change that affects only the key counts. Its command must not be rolled back. */
    void addHidden(KeyChange change) {
        if (batch.isSpilled()) {
            journal().add(change.key().toByteArray(), RangeCountIndex.added(change));
        } else {
            hidden.add(new Hidden(change.key().toByteArray(), RangeCountIndex.added(change)));
        }
    }

    private KeyJournal journal() {
        if (journal == null) {
            journal = batch.newJournal();
        }
        return journal;
    }

    /** Returns how many keys the current command has changed. */
    int commandSize() {
        return commandSize;
    }

    /** Returns how many keys the committed commands have put since the last {@link #take}. */
    long puts() {
        return puts;
    }

    /** Whether the current command, which has this revision, has changed the key. */
    boolean commandHas(long revision, byte[] key) {
        return commandKeys.contains(key)
                || (journal != null && batch.get(ColumnFamily.HISTORY, HistoryRow.rowKey(revision, key)) != null);
    }

    /** Visits the changes of the current command, which has this revision. */
    void forEachOfCommand(long revision, Consumer<KeyChange> visitor) {
        held.subList(commandIndex, held.size()).forEach(visitor);
        if (journal != null) {
            journal.forEach(commandPosition, (key, added) -> visitor.accept(read(revision, key)));
        }
    }

    private KeyChange read(long revision, byte[] key) {
        byte[] row = Objects.requireNonNull(batch.get(ColumnFamily.HISTORY, HistoryRow.rowKey(revision, key)));
        byte[] replaced = HistoryRow.replacedIn(row);
        byte[] current = batch.get(ColumnFamily.CURRENT, key);
        return new KeyChange(
                revision,
                UnsafeByteOperations.unsafeWrap(key),
                current == null ? null : StoredKeyValue.whole(batch, current).message(),
                replaced == null ? null : StoredKeyValue.onDemand(batch, replaced),
                HistoryRow.stampIn(row));
    }

    /** Visits at least the keys that were created or deleted, each with its effect on the number of keys. */
    void forEachAdded(ObjIntConsumer<byte[]> visitor) {
        hidden.forEach(change -> visitor.accept(change.key(), change.added()));
        for (KeyChange change : held) {
            if (RangeCountIndex.added(change) != 0) {
                visitor.accept(change.key().toByteArray(), RangeCountIndex.added(change));
            }
        }
        if (journal != null) {
            journal.forEach(0, visitor);
        }
    }

    void commitCommand() {
        puts += commandPuts;
        beginCommand();
    }

    void rollBackCommand() {
        held.subList(commandIndex, held.size()).clear();
        if (journal != null) {
            journal.truncate(commandPosition);
        }
        beginCommand();
    }

    private void beginCommand() {
        commandIndex = held.size();
        commandPosition = journal == null ? 0 : journal.end();
        commandKeys.clear();
        commandSize = 0;
        commandPuts = 0;
    }

    /** Empties the list. Returns its changes if all are in memory, and otherwise none. */
    List<KeyChange> take() {
        List<KeyChange> taken = journal == null ? held : List.of();
        clear();
        puts = 0;
        return taken;
    }

    /** Empties the list, but keeps the number of puts. */
    void clear() {
        if (journal != null) {
            journal.close();
            journal = null;
        }
        held = new ArrayList<>();
        hidden.clear();
        beginCommand();
    }
}
