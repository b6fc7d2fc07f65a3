package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.log.Command;
import java.util.List;
import java.util.stream.Stream;

/**
 * Predicts which individual keys a batch of commands will read, so that they can be prefetched from disk. A wrong
 * prediction costs time, but does not affect the results.
 */
final class PrefetchKeys {
    /**
     * The rows of all prefetched keys must fit into the row cache together. A row takes up to 32 KiB, but most rows are
     * far smaller.
     */
    private static final int MAX_KEYS = 2_048;

    private PrefetchKeys() {}

    static List<ByteString> of(List<Command> commands) {
        return commands.stream()
                .flatMap(PrefetchKeys::of)
                .distinct()
                .limit(MAX_KEYS)
                .toList();
    }

    private static Stream<ByteString> of(Command command) {
        return switch (command.getCommandCase()) {
            case PUT -> Stream.of(command.getPut().getKey());
            case DELETE_RANGE -> of(command.getDeleteRange());
            case TXN -> of(command.getTxn());
            case ADD -> Stream.of(command.getAdd().getKey());
            case BATCH -> command.getBatch().getWritesList().stream().flatMap(write -> of(write.getCommand()));
            case FOLLOW ->
                command.getFollow().getEventsList().stream()
                        .map(event -> event.getKv().getKey());
            default -> Stream.empty();
        };
    }

    private static Stream<ByteString> of(DeleteRangeRequest deletion) {
        return deletion.getRangeEnd().isEmpty() ? Stream.of(deletion.getKey()) : Stream.empty();
    }

    /**
     * Returns the compared keys and the single keys that the success branch puts or deletes. The failure branch is
     * skipped, because most transactions succeed, and that branch usually reads a key that was compared.
     */
    private static Stream<ByteString> of(TxnRequest txn) {
        return Stream.concat(
                txn.getCompareList().stream().map(compare -> compare.getKey()),
                txn.getSuccessList().stream().flatMap(PrefetchKeys::of));
    }

    private static Stream<ByteString> of(RequestOp operation) {
        return operation.hasRequestPut()
                ? Stream.of(operation.getRequestPut().getKey())
                : operation.hasRequestDeleteRange() ? of(operation.getRequestDeleteRange()) : Stream.empty();
    }
}
