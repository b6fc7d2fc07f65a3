package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.lease.LeaseTable;
import io.lockstep.node.state.mvcc.KeyRange;
import io.lockstep.node.state.mvcc.LargeDeletion;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.PreviousValues;
import io.lockstep.node.state.mvcc.StoredKeyValue;
import io.lockstep.proto.batch.CounterArithmetic;
import io.lockstep.proto.log.DeletionBounds;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.AddResponse;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands that work on keys: puts, deletions, additions to a counter, and compactions. It also executes
 * the puts and deletions within transactions. The responses that it returns have no header.
 *
 * <p>Several methods have a parameter {@code previous}, which collects previous values for the response. It is null if
 * another member responds to the client, because this member then does not need the previous values.
 */
@ApplyThread
final class KeyCommands {
    private final MvccWriter writer;
    private final LeaseTable leases;

    KeyCommands(MvccWriter writer, LeaseTable leases) {
        this.writer = writer;
        this.leases = leases;
    }

    /** Executes a put outside a transaction. As in etcd, the lease is checked before the old value. */
    PutResponse.Builder put(PutRequest put, @Nullable PreviousValues previous) {
        requireKey(put.getKey());
        requireLease(put.getLease());
        StoredKeyValue old = writer.newest(put.getKey());
        requireOldIfKept(put, old);
        return write(put, old, previous);
    }

    /** Checks a put as {@link #put} does, before any step of its transaction runs. */
    void check(PutRequest put) {
        requireKey(put.getKey());
        requireLease(put.getLease());
        if (put.getIgnoreValue() || put.getIgnoreLease()) {
            requireOldIfKept(put, writer.newest(put.getKey()));
        }
    }

    /** Executes a put of a transaction, after {@link #check}. */
    PutResponse.Builder checkedPut(PutRequest put, @Nullable PreviousValues previous) {
        StoredKeyValue old = writer.newest(put.getKey());
        // Only a malformed transaction, which deletes the key first, can fail here after the check.
        requireOldIfKept(put, old);
        return write(put, old, previous);
    }

    private PutResponse.Builder write(PutRequest put, @Nullable StoredKeyValue old, @Nullable PreviousValues previous) {
        ByteString value = put.getIgnoreValue() && old != null ? old.value() : put.getValue();
        long lease = put.getIgnoreLease() && old != null ? old.lease() : put.getLease();
        int storedBytes = writer.put(put.getKey(), value, lease, old);
        leases.moved(put.getKey(), load(old), new LeaseTable.Attachment(lease, storedBytes));
        PutResponse.Builder response = PutResponse.newBuilder();
        if (previous != null && put.getPrevKv() && old != null) {
            previous.add(old, response::setPrevKv);
        }
        return response;
    }

    /** Whether the addition would create its key. */
    boolean creates(AddRequest add) {
        requireKey(add.getKey());
        return writer.newest(add.getKey()) == null
                && CounterArithmetic.add(0, add).getAdded();
    }

    /**
     * Adds to the key's number. The change is an ordinary put that keeps the key's lease.
     *
     * @param lease the lease of a new key, or 0
     */
    AddResponse add(AddRequest add, long lease) {
        requireKey(add.getKey());
        StoredKeyValue old = writer.newest(add.getKey());
        AddResponse sum;
        try {
            sum = CounterArithmetic.add(old == null ? 0 : CounterArithmetic.number(old.value()), add);
        } catch (ArithmeticException impossible) {
            throw new KvException.Rejected(KvError.CANNOT_ADD, "its value " + impossible.getMessage());
        }
        if (sum.getAdded()) {
            ByteString text = ByteString.copyFromUtf8(Long.toString(sum.getValue()));
            write(
                    PutRequest.newBuilder()
                            .setKey(add.getKey())
                            .setValue(text)
                            .setLease(old == null ? lease : old.lease())
                            .build(),
                    old,
                    null);
        }
        return sum;
    }

    static LeaseTable.Attachment load(@Nullable StoredKeyValue stored) {
        return stored == null
                ? LeaseTable.Attachment.NONE
                : new LeaseTable.Attachment(stored.lease(), stored.sizeBytes());
    }

    private static void requireKey(ByteString key) {
        if (key.isEmpty()) {
            throw new KvException.Rejected(KvError.KEY_NOT_PROVIDED);
        }
    }

    private static void requireOldIfKept(PutRequest put, @Nullable StoredKeyValue old) {
        if ((put.getIgnoreValue() || put.getIgnoreLease()) && old == null) {
            throw new KvException.Rejected(KvError.KEY_NOT_FOUND);
        }
    }

    private void requireLease(long lease) {
        if (lease != 0 && !leases.has(lease)) {
            throw new KvException.Rejected(KvError.LEASE_NOT_FOUND);
        }
    }

    /** Deletes a range that may not fit in memory, and so never returns {@code prev_kv}. Needs a batch to itself. */
    DeleteRangeResponse.Builder deleteLarge(DeleteRangeRequest delete, DeletionBounds bounds) {
        LeaseTable.RangeDetachment leased = leases.newRangeDetachment(bounds.getMaxLeases());
        KeyRange range = KeyRange.of(delete.getKey(), delete.getRangeEnd());
        long deleted = writer.deleteLarge(
                range,
                new LargeDeletion.Bounds(bounds.getMaxKeys(), bounds.getMaxBytes()),
                old -> leased.add(old.key(), load(old)));
        leased.finish(range.start(), range.upperBound());
        return DeleteRangeResponse.newBuilder().setDeleted(deleted);
    }

    /** @param isAlone whether the command does nothing else */
    DeleteRangeResponse.Builder deleteRange(
            DeleteRangeRequest delete, boolean isAlone, @Nullable PreviousValues previous) {
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
        long deleted = writer.delete(KeyRange.of(delete.getKey(), delete.getRangeEnd()), isAlone, old -> {
            if (old.lease() != 0) {
                leases.detach(ByteString.copyFrom(old.key()), load(old));
            }
            if (previous != null && delete.getPrevKv()) {
                previous.add(old, response::addPrevKvs);
            }
        });
        return response.setDeleted(deleted);
    }

    CompactionResponse compact(CompactionRequest request) {
        writer.compact(request.getRevision());
        return CompactionResponse.getDefaultInstance();
    }
}
