package io.lockstep.node.rpc.kv;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.log.CommandOrBuilder;
import java.util.Comparator;
import java.util.stream.Stream;

/** Determines which shared prefixes the keys of a request belong to. Pure. */
public final class SharedPrefixMatcher {
    private static final Comparator<ByteString> BYTES = ByteString.unsignedLexicographicalComparator();

    /** As a range end, one zero byte means that the range is unbounded. */
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private SharedPrefixMatcher() {}

    /** Whether a range, given as in a RangeRequest, can contain a key with this prefix. */
    public static boolean overlaps(ByteString prefix, ByteString key, ByteString rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return key.startsWith(prefix);
        }
        ByteString first = BYTES.compare(key, prefix) < 0 ? prefix : key;
        return first.startsWith(prefix) && (rangeEnd.equals(ZERO) || BYTES.compare(first, rangeEnd) < 0);
    }

    /** Whether the command, in any of its branches, writes a key with this prefix. */
    static boolean isWrittenBy(ByteString prefix, CommandOrBuilder command) {
        return (command.hasPut() && command.getPut().getKey().startsWith(prefix))
                || (command.hasDeleteRange() && isDeletedBy(prefix, command.getDeleteRange()))
                || (command.hasAdd() && command.getAdd().getKey().startsWith(prefix))
                || command.getBatch().getWritesList().stream()
                        .anyMatch(write -> isWrittenBy(prefix, write.getCommand()))
                || (command.hasResolve() && command.getResolve().getKey().startsWith(prefix))
                || (command.hasTxn() && isWrittenBy(prefix, command.getTxn()));
    }

    private static boolean isWrittenBy(ByteString prefix, TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .anyMatch(op -> switch (op.getRequestCase()) {
                    case REQUEST_PUT -> op.getRequestPut().getKey().startsWith(prefix);
                    case REQUEST_DELETE_RANGE -> isDeletedBy(prefix, op.getRequestDeleteRange());
                    case REQUEST_TXN -> isWrittenBy(prefix, op.getRequestTxn());
                    case REQUEST_RANGE, REQUEST_NOT_SET -> false;
                });
    }

    private static boolean isDeletedBy(ByteString prefix, DeleteRangeRequest delete) {
        return overlaps(prefix, delete.getKey(), delete.getRangeEnd());
    }
}
