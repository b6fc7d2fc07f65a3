package io.lockstep.node.rpc.kv;

import com.google.protobuf.ByteString;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.CommandOrBuilder;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps huge keys out of the log while the cluster has a small member. RocksDB holds the first and the last key of each
 * table in memory, and copies keys in each cursor and merge. No budget bounds that.
 */
final class KeyLengthLimit {
    private static final int MAX_KEY_BYTES = 64 << 10;

    /** The memory limit counts, and not the heap, because RocksDB takes native memory. */
    private static final long UNLIMITED_FROM_BYTES = 1 << 30;

    private final Supplier<MemberHeaps> heaps;

    KeyLengthLimit(Supplier<MemberHeaps> heaps) {
        this.heaps = heaps;
    }

    /** @throws KvException.Rejected KEY_TOO_LONG if the command may put such a key. Deletions always pass */
    void check(CommandOrBuilder command) {
        checkKey(command.getPut().getKey());
        checkKey(command.getAdd().getKey());
        checkTxn(command.getTxn());
    }

    private void checkTxn(TxnRequest txn) {
        checkBranch(txn.getSuccessList());
        checkBranch(txn.getFailureList());
    }

    private void checkBranch(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            checkKey(op.getRequestPut().getKey());
            if (op.hasRequestTxn()) {
                checkTxn(op.getRequestTxn());
            }
        }
    }

    private void checkKey(ByteString key) {
        if (key.size() <= MAX_KEY_BYTES) {
            return;
        }
        MemberHeaps all = heaps.get();
        for (MemberHeaps.Heap heap :
                Stream.concat(Stream.of(all.own()), all.others().stream()).toList()) {
            if (heap.reported() && heap.limitBytes() < UNLIMITED_FROM_BYTES) {
                throw new KvException.Rejected(
                        KvError.KEY_TOO_LONG,
                        "it has " + key.size() + " bytes, and member " + heap.member() + " with its memory limit of "
                                + (heap.limitBytes() >> 20) + " MiB takes " + MAX_KEY_BYTES
                                + "; use a shorter key, or restart that member with a limit of 1 GiB");
            }
        }
    }
}
