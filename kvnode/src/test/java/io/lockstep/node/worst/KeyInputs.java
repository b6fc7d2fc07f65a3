package io.lockstep.node.worst;

import static io.lockstep.node.worst.Commands.ALL;
import static io.lockstep.node.worst.Commands.BOUNDS;
import static io.lockstep.node.worst.Commands.command;
import static io.lockstep.node.worst.Commands.encoded;
import static io.lockstep.node.worst.Commands.nested;
import static io.lockstep.node.worst.Commands.numbered;
import static io.lockstep.node.worst.Commands.puts;
import static io.lockstep.node.worst.Sizes.FULL;
import static io.lockstep.node.worst.Sizes.REQUEST_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Command.CommandCase;
import io.lockstep.proto.write.AddRequest;
import java.util.List;

/** The worst puts, deletions, transactions and numbered batches. */
final class KeyInputs {
    private KeyInputs() {}

    static void putAndAdd(SmallestMember member, Shape shape) throws Throwable {
        member.fill(shape, 1);
        member.accepts(
                "prev_kv, with a TTL",
                command("ttl_lease { ID: 1 TTL: 60 }").setPut(shape.put(0).setPrevKv(true)));
        member.accepts(
                "ignore_value",
                Command.newBuilder().setPut(shape.put(0).clearValue().setIgnoreValue(true)));
        member.accepts(
                "to a new key",
                Command.newBuilder()
                        .setAdd(AddRequest.newBuilder().setKey(shape.key(1)).setDelta(1)));
        member.rejects(
                "to no number",
                Command.newBuilder().setAdd(AddRequest.newBuilder().setKey(shape.key(0))),
                KvError.CANNOT_ADD);
    }

    static void deleteBelowBound(SmallestMember member, Shape shape) throws Throwable {
        int count = shape.deletable();
        member.fill(shape, count * 21 / 20 + 1);
        member.rejects("just above the bound", command("delete_range { %s }", ALL), KvError.COMMAND_CHANGES_TOO_MUCH);
        Command.Builder delete = command("delete_range { key: 'k' prev_kv: true }");
        delete.getDeleteRangeBuilder().setRangeEnd(shape.key(count));
        member.executes(count + " keys, prev_kv", delete);
        assertThat(member.keys()).isEqualTo(count / 20 + 1);
        JobInputs.watchNewestRevision(member, shape);
    }

    static void deleteFarAboveBound(SmallestMember member, Shape shape) throws Throwable {
        int count = FULL && shape == Shape.TINY ? 10_000_000 : shape.beyondHeap();
        member.fill(shape, count);
        member.rejects(count + " keys", command("delete_range { %s }", ALL), KvError.COMMAND_CHANGES_TOO_MUCH);
        member.rejects("reads and deletes them", readAndDelete(), KvError.COMMAND_CHANGES_TOO_MUCH);
        Command.Builder compare = command("txn { compare { %s target: VALUE result: NOT_EQUAL value: 'v' } }", ALL);
        if (count > 1_000_000) {
            member.rejects("compares them", compare, KvError.COMPARES_TOO_MUCH);
        } else {
            member.accepts("compares them", compare);
        }
        member.accepts("with deletion bounds", command("delete_range { %s } %s", ALL, BOUNDS));
        assertThat(member.keys()).isZero();
        JobInputs.watchNewestRevision(member, shape);
        JobInputs.compactAndDefragment(member);
    }

    /** A small request replaces large values, or copies them. */
    static void txnOverRange(SmallestMember member, Shape shape) throws Throwable {
        member.fill(shape, shape.deletable());
        int count = Math.min(shape.deletable() / 2, Math.max(1, REQUEST_BYTES / (shape.keyBytes + 10)));
        member.executes(
                count + " puts, ignore_value, prev_kv",
                puts(
                        0,
                        count,
                        i -> shape.put(i).clearValue().setIgnoreValue(true).setPrevKv(true)));
        member.executes("reads and deletes " + shape.deletable() + " keys, prev_kv", readAndDelete());
        assertThat(member.keys()).isZero();
    }

    private static Command.Builder readAndDelete() {
        return command("""
                txn {
                  success { request_range { %s sort_target: VALUE sort_order: DESCEND } }
                  success { request_txn { success { request_delete_range { %s prev_kv: true } } } }
                }""", ALL, ALL);
    }

    /** Fills the largest request with the shortest operations. */
    static void nestedTxn(SmallestMember member) throws Throwable {
        member.executes(REQUEST_BYTES / 13 + " puts", puts(0, REQUEST_BYTES / 13, Shape.TINY::put));
        for (String op : List.of("request_range { key: 'a' }", "request_delete_range { key: 'b' }", "request_txn {}")) {
            TxnRequest one = command("txn { success { %s } }", op).getTxn();
            int count = REQUEST_BYTES / one.getSerializedSize() * 9 / 10;
            ByteString put = command("txn { success { request_put { key: 'a' } } }")
                    .getTxn()
                    .toByteString();
            member.executes(
                    count + " times " + op,
                    encoded(CommandCase.TXN, put.concat(nested(0, count, i -> one.getSuccess(0).toBuilder()))));
        }
    }

    static void numberedBatch(SmallestMember member, Shape shape) throws Throwable {
        member.fill(shape, shape.deletable());
        // Each response is too short to need memory from a budget by itself, unless the values are huge.
        member.accepts(
                "1000 reads",
                numbered(
                        0,
                        1_000,
                        command("txn { success { request_range { %s limit: %d } } }", ALL, shape.countIn(16 << 10))));
        member.accepts(
                "deletes " + shape.deletable() + " keys, prev_kv",
                numbered(1, 1, command("delete_range { %s prev_kv: true }", ALL)));
        assertThat(member.keys()).isZero();
        member.fill(shape, 2 * shape.deletable());
        member.accepts("falls back to deletion bounds", numbered(2, 1, command("delete_range { %s } %s", ALL, BOUNDS)));
        assertThat(member.keys()).isZero();
    }
}
