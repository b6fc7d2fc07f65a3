package io.lockstep.node.worst;

import static io.lockstep.node.worst.Commands.ALL;
import static io.lockstep.node.worst.Commands.command;
import static io.lockstep.node.worst.Sizes.REQUEST_BYTES;
import static io.lockstep.node.worst.Sizes.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.SharedWriteLimit;
import java.util.function.IntFunction;

/** The worst commands of a site "a" that shares all its keys with a site "b". */
final class ShareInputs {
    private static final int PAGE_ROWS = 1_000;
    private static final long PEER_ORIGIN = 7;

    /** A visible value of the largest size, and as many hidden ones as a row keeps. */
    private static final int VERSIONS = 3;

    private ShareInputs() {}

    private static Command.Builder join() {
        return command(
                "change_share { prefix: 'k' join { site: 'a' keys: MERGE rule: KEEP peers { site: 'b' endpoints: 'b:1' } } }");
    }

    static void delete(SmallestMember member, Shape shape) throws Throwable {
        int count = shape.countInBound(7, 680);
        member.prepare(join());
        member.fill(shape, shape.deletable());
        if (shape.valueBytes == 0) {
            member.rejects(
                    "its rows exceed the bound", command("delete_range { %s }", ALL), KvError.COMMAND_CHANGES_TOO_MUCH);
        }
        Command.Builder delete = command("delete_range { key: 'k' }");
        delete.getDeleteRangeBuilder().setRangeEnd(shape.key(count));
        member.accepts(count + " keys", delete);
        assertThat(member.keys()).isEqualTo(shape.deletable() - count);
    }

    static void adoptAndMerge(SmallestMember member, Shape shape) throws Throwable {
        int count = Math.min(shape.beyondHeap(), 3 * PAGE_ROWS);
        member.fill(shape, count);
        member.accepts("joins with " + count + " keys", join());
        member.accepts("adopts keys", command("tend_share: 'k'"));
        int rows = Math.min(count, Math.min(PAGE_ROWS, REQUEST_BYTES / shape.keyBytes));
        member.accepts("hides " + rows + " values", page(rows, i -> row(shape.key(i), 1, 1)));
        member.accepts("leaves", command("change_share { prefix: 'k' leave { force: true } }"));
    }

    static void resolve(SmallestMember member) throws Throwable {
        member.prepare(join());
        member.accepts("the largest row", page(1, i -> largestRow()));
        member.accepts(
                "that row",
                Command.newBuilder()
                        .setResolve(ResolveRequest.newBuilder()
                                .setKey(Shape.TINY.key(0))
                                .addAllReplaces(largestRow().getSeenList())
                                .setValue(Shape.HUGE_VALUES.value(0))));
        assertThat(member.state().shares().get(0).getConflicts()).isZero();
    }

    static void tombstones(SmallestMember member, Shape shape) throws Throwable {
        int count = Math.min(1_000, shape.beyondHeap());
        member.prepare(join());
        member.prepare(confirmation(member));
        member.fill(shape, count);
        for (int i = 0; i < count; i++) {
            member.prepare(Command.newBuilder()
                    .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(shape.key(i))));
        }
        member.rejects(
                "leaves with " + count + " unconfirmed keys",
                command("change_share { prefix: 'k' leave {} }"),
                KvError.SHARE_REFUSED);
        member.prepare(confirmation(member));
        member.accepts(
                "removes their tombstones",
                command("tend_share: 'k'").setProposerWallMillis(2 * SmallestMember.WALL_MILLIS));
        assertThat(member.state().shares().get(0).getDeletions()).isLessThan(count);
    }

    /** Returns a page by which the peer confirms all rows of this site. */
    private static Command.Builder confirmation(SmallestMember member) {
        Share own = member.state().shares().get(0);
        Command.Builder merge = page(0, i -> Row.newBuilder());
        merge.getMergePageBuilder()
                .setComplete(true)
                .getReceiverBuilder()
                .setSite("a")
                .setOrigin(own.getOrigin())
                .setPosition(own.getSequence())
                .setCaughtUp(own.getSequence());
        return merge;
    }

    static void inherit(SmallestMember member, Shape shape) throws Throwable {
        StandbyInputs.becomeStandby(member);
        member.prepare(inherited(member, largestRow(), 0));
        member.accepts("replaces the largest row", inherited(member, largestRow(), 0));
        int count = Math.min(1_000, shape.beyondHeap());
        for (int i = 0; i < count; i++) {
            Row.Builder tombstone = row(shape.key(i), 1, 0);
            tombstone.getVersionsBuilder(0).setDeleted(true);
            member.prepare(inherited(member, tombstone, 0));
        }
        member.accepts("removes " + count + " tombstones", inherited(member, row(Shape.TINY.key(1), 1, 1), count + 2));
        assertThat(member.state().shares().get(0).getDeletions()).isZero();
    }

    private static Command.Builder inherited(SmallestMember member, Row.Builder row, int forgotten) {
        long after =
                member.state().shares().stream().mapToLong(Share::getSequence).sum();
        Command.Builder inherit = command(
                "inherit { rows { header { revision: 9 } pages { share { prefix: 'k' origin: 1 forgotten: %d } } } }",
                forgotten);
        inherit.getInheritBuilder()
                .getRowsBuilder()
                .setMark(StandbyInputs.termId(member))
                .getPagesBuilder(0)
                .setAfter(after)
                .setUpTo(after + 1)
                .addSequences(after + 1)
                .addRows(row);
        return inherit;
    }

    private static Command.Builder page(int rows, IntFunction<Row.Builder> row) {
        Command.Builder merge = command("merge_page { prefix: 'k' site: 'b' origin: %d up_to: %d }", PEER_ORIGIN, rows);
        for (int i = 0; i < rows; i++) {
            merge.getMergePageBuilder().addRows(row.apply(i)).addSequences(i + 1L);
        }
        return merge;
    }

    private static Row.Builder largestRow() {
        return row(Shape.TINY.key(0), VERSIONS, scaled(SharedWriteLimit.MAX_BYTES - 100));
    }

    /** Returns a row with concurrent versions, which are newer than this site's. */
    private static Row.Builder row(ByteString key, int versions, int valueBytes) {
        Row.Builder row = Row.newBuilder().setKey(key);
        for (int i = 0; i < versions; i++) {
            row.addSeenBuilder().setOrigin(PEER_ORIGIN + i).setNumber(1);
            row.addVersionsBuilder()
                    .setOrigin(PEER_ORIGIN + i)
                    .setNumber(1)
                    .setSite("b")
                    .setClockMicros((SmallestMember.WALL_MILLIS + 1_000 - i) * 1_000)
                    .setValue(ByteString.copyFromUtf8(Integer.toString(i).repeat(valueBytes)));
        }
        return row;
    }
}
