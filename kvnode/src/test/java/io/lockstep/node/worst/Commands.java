package io.lockstep.node.worst;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.log.BatchedWrite;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Command.CommandCase;
import io.lockstep.proto.log.NumberedBatch;
import java.util.Collections;
import java.util.Locale;
import java.util.function.IntFunction;

/** Builds commands. Those with very many parts are encoded part by part, so that the test's own objects don't count. */
final class Commands {
    /** The range of all keys of a {@link Shape}. */
    static final String ALL = "key: 'k' range_end: 'l'";

    static final String BOUNDS = "deletion_bounds { max_keys: 10000000 max_bytes: 4294967296 max_leases: 100000 }";

    /** Four levels of this many operations pass the default of {@code --max-txn-ops}. */
    private static final int OPS_PER_LEVEL = 32;

    private Commands() {}

    /** Parses protobuf's text format. */
    static Command.Builder command(String format, Object... arguments) {
        try {
            return TextFormat.parse(String.format(Locale.ROOT, format, arguments), Command.class).toBuilder();
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(format, e);
        }
    }

    /** Returns the encoding of a message that has the fields of all these parts. */
    static ByteString merged(int count, IntFunction<Message.Builder> part) {
        ByteString.Output all = ByteString.newOutput();
        for (int i = 0; i < count; i++) {
            byte[] bytes = part.apply(i).build().toByteArray();
            all.write(bytes, 0, bytes.length);
        }
        return all.toByteString();
    }

    /** Sets a field to a message that is encoded already. */
    static <B extends Message.Builder> B with(B message, int field, ByteString encoded) {
        message.setUnknownFields(UnknownFieldSet.newBuilder()
                .addField(
                        field,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(encoded)
                                .build())
                .build());
        return message;
    }

    static Command.Builder encoded(CommandCase kind, ByteString message) {
        return with(Command.newBuilder(), kind.getNumber(), message);
    }

    static CommandCase kindOf(Command.Builder command) {
        return command.getUnknownFields().asMap().keySet().stream()
                .map(CommandCase::forNumber)
                .findAny()
                .orElse(command.getCommandCase());
    }

    static Command.Builder puts(int from, int to, IntFunction<PutRequest.Builder> put) {
        return encoded(
                CommandCase.TXN, nested(from, to, i -> RequestOp.newBuilder().setRequestPut(put.apply(i))));
    }

    /** Returns a transaction with the operations of these numbers, nested as deeply as their count requires. */
    static ByteString nested(int from, int to, IntFunction<RequestOp.Builder> op) {
        if (to - from <= OPS_PER_LEVEL) {
            return merged(to - from, i -> TxnRequest.newBuilder().addSuccess(op.apply(from + i)));
        }
        int each = Math.max(OPS_PER_LEVEL, (to - from - 1) / OPS_PER_LEVEL + 1);
        return merged((to - from - 1) / each + 1, i -> {
            ByteString inner = nested(from + i * each, Math.min(to, from + (i + 1) * each), op);
            return TxnRequest.newBuilder()
                    .addSuccess(with(RequestOp.newBuilder(), RequestOp.REQUEST_TXN_FIELD_NUMBER, inner));
        });
    }

    /** Returns the first numbered batch of a writer, who has the longest name. */
    static Command.Builder numbered(int writer, int count, Command.Builder write) {
        return Command.newBuilder()
                .setBatch(NumberedBatch.newBuilder()
                        .setWriter(Strings.padStart(Integer.toString(writer), 64, 'w'))
                        .setPosition(writer)
                        .setSequence(1)
                        .addAllWrites(Collections.nCopies(
                                count,
                                BatchedWrite.newBuilder().setCommand(write).build())));
    }
}
