package io.lockstep.node.worst;

import static io.lockstep.node.worst.Commands.command;
import static io.lockstep.node.worst.Commands.encoded;
import static io.lockstep.node.worst.Commands.merged;
import static io.lockstep.node.worst.Commands.with;
import static io.lockstep.node.worst.Sizes.LEASES;
import static io.lockstep.node.worst.Sizes.REQUEST_BYTES;
import static io.lockstep.node.worst.Sizes.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Command.CommandCase;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.PlacedChanges;
import io.lockstep.proto.log.PlacedKeys;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.SourceLease;
import io.lockstep.proto.timeline.TermIdLists;
import java.util.function.IntFunction;

/** The worst commands of a standby. No bound limits what they change, only their own size does. */
final class StandbyInputs {
    /** The most events that a standby's leader puts into one command. */
    private static final int EVENT_BYTES = scaled(8 << 20);

    private StandbyInputs() {}

    static void becomeStandby(SmallestMember member) {
        member.prepare(command("set_site { follow { source { endpoints: 'b:1' } } }"));
    }

    static void leadWithLeases(SmallestMember member) throws Throwable {
        becomeStandby(member);
        ByteString lead = merged(
                LEASES,
                i -> (i == 0 ? Lead.newBuilder().setEpoch(1).setAllLeases(true) : Lead.newBuilder())
                        .addLeases(SourceLease.newBuilder().setId(i + 1L).setTtl(60)));
        member.accepts(
                "takes over " + LEASES + " leases",
                Command.newBuilder().setSetSite(with(SetSite.newBuilder(), SetSite.LEAD_FIELD_NUMBER, lead)));
        member.prepare(command("set_site { known_epoch: 1 follow { epoch: 1 source { endpoints: 'b:1' } } }"));
        member.accepts("drops them", command("set_site { known_epoch: 1 lead { epoch: 2 all_leases: true } }"));
    }

    static void follow(SmallestMember member, Shape shape) throws Throwable {
        int count = mostDeletions(shape);
        member.fill(shape, count);
        becomeStandby(member);
        member.accepts(count + " deletions", nextRevision(member, count, i -> deletion(shape, i)));
        assertThat(member.keys()).isZero();
        int puts = shape.countIn(EVENT_BYTES);
        member.accepts(
                puts + " puts",
                nextRevision(member, puts, i -> Event.newBuilder().setKv(pair(shape, i))));
        assertThat(member.keys()).isEqualTo(puts);
    }

    private static Command.Builder nextRevision(SmallestMember member, int count, IntFunction<Event.Builder> event) {
        long previous = member.state().revision();
        ByteString head = Follow.newBuilder()
                .setPreviousRevision(previous)
                .setMark(termId(member))
                .build()
                .toByteString();
        return encoded(
                CommandCase.FOLLOW,
                head.concat(merged(
                        count,
                        i -> with(Follow.newBuilder(), Follow.EVENTS_FIELD_NUMBER, at(previous + 1, event.apply(i))))));
    }

    /** Copies a source that has deleted all keys. */
    static void place(SmallestMember member, Shape shape) throws Throwable {
        int count = mostDeletions(shape);
        int perPiece = Math.min(count, Math.max(1, Math.min(5_000, REQUEST_BYTES / shape.keyBytes)));
        member.fill(shape, count);
        becomeStandby(member);
        member.accepts(perPiece + " absent keys", absent(member, shape, 0, perPiece));
        member.accepts("undoes them", command("place { undo_changes: %d }", perPiece));
        for (int from = 0; from < count; from += perPiece) {
            member.prepare(absent(member, shape, from, Math.min(perPiece, count - from)));
        }
        long copied = member.state().site().getCopiedRevision();
        member.accepts(
                "completes with " + count + " events",
                piece(
                        member,
                        Place.COMPLETE_FIELD_NUMBER,
                        merged(
                                count,
                                i -> with(
                                        PlacedChanges.newBuilder(),
                                        PlacedChanges.EVENTS_FIELD_NUMBER,
                                        at(copied, deletion(shape, i))))));
        assertThat(member.keys()).isZero();
    }

    static void undo(SmallestMember member, Shape shape) throws Throwable {
        becomeStandby(member);
        int count = Math.min(1_000, shape.beyondHeap());
        for (int i = 0; i < count; i++) {
            PlacedKeys key = PlacedKeys.newBuilder()
                    .addPresent(pair(shape, i).setCreateRevision(2).setModRevision(2))
                    .build();
            member.prepare(piece(member, Place.KEYS_FIELD_NUMBER, key.toByteString()));
        }
        member.accepts("undoes " + count + " keys", command("place { undo_changes: 10000 }"));
    }

    private static Command.Builder absent(SmallestMember member, Shape shape, int from, int count) {
        return piece(
                member,
                Place.KEYS_FIELD_NUMBER,
                merged(count, i -> PlacedKeys.newBuilder().addAbsent(shape.key(from + i))));
    }

    private static Command.Builder piece(SmallestMember member, int field, ByteString content) {
        return Command.newBuilder()
                .setPlace(with(Place.newBuilder(), field, content)
                        .setCopiedRevision(member.state().revision() + 10)
                        .setPreviousPieces(member.state().site().getCopiedPieces())
                        .setMark(termId(member)));
    }

    static long termId(SmallestMember member) {
        return TermIdLists.at(member.state().site().getMarksList(), Long.MAX_VALUE);
    }

    private static int mostDeletions(Shape shape) {
        return Math.min(shape.beyondHeap(), EVENT_BYTES / (shape.keyBytes + 11));
    }

    private static Event.Builder deletion(Shape shape, int number) {
        return Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(shape.key(number)));
    }

    private static KeyValue.Builder pair(Shape shape, int number) {
        return KeyValue.newBuilder()
                .setKey(shape.key(number))
                .setValue(shape.value(number))
                .setVersion(1);
    }

    private static ByteString at(long revision, Event.Builder event) {
        event.getKvBuilder()
                .setModRevision(revision)
                .setCreateRevision(event.getType() == Event.EventType.PUT ? revision : 0);
        return event.build().toByteString();
    }
}
