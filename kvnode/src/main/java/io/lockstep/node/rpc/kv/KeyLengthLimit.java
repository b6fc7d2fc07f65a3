package io.lockstep.node.rpc.kv;

import com.google.protobuf.ByteString;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.CommandOrBuilder;
import java.util.List;

/**
 * Keeps huge keys out of the log. RocksDB holds the first and the last key of each table in memory, puts whole keys into
 * its indexes, and copies keys in each cursor and merge. No budget bounds that.
 *
 * <p>Only the member that receives a client's write checks it. Longer keys that are already stored, or that come from
 * a backup or another site, can be read and deleted.
 */
final class KeyLengthLimit {
    private static final int MAX_KEY_BYTES = 64 << 10;

    private KeyLengthLimit() {}

    /** @throws KvException.Rejected KEY_TOO_LONG if the command may put such a key. Deletions always pass */
    static void check(CommandOrBuilder command) {
        checkKey(command.getPut().getKey());
        checkKey(command.getAdd().getKey());
        checkTxn(command.getTxn());
    }

    private static void checkTxn(TxnRequest txn) {
        checkBranch(txn.getSuccessList());
        checkBranch(txn.getFailureList());
    }

    private static void checkBranch(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            checkKey(op.getRequestPut().getKey());
            if (op.hasRequestTxn()) {
                checkTxn(op.getRequestTxn());
            }
        }
    }

    private static void checkKey(ByteString key) {
        if (key.size() > MAX_KEY_BYTES) {
            throw new KvException.Rejected(
                    KvError.KEY_TOO_LONG,
                    "it has " + key.size() + " bytes, and the limit is " + MAX_KEY_BYTES
                            + "; use a shorter key, and put the rest into the value");
        }
    }
}
