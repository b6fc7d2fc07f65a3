package io.lockstep.node.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.PlacedChanges;
import io.lockstep.proto.log.SourceLease;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RevisionEventsTest {
    private static final List<Event> MANY = IntStream.range(0, 2_200)
            .mapToObj(i -> event(i + "k".repeat(1_000), 1))
            .toList();

    private static Event event(String key, int version) {
        return Event.newBuilder()
                .setKv(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setVersion(version))
                .build();
    }

    @Test
    void largeEntry_keepsItsEventsEncoded_andLosesNothing() throws Exception {
        CommandBatch written = CommandBatch.newBuilder()
                .setTimeMillis(77)
                .addCommands(Command.newBuilder()
                        .setFollow(Follow.newBuilder()
                                .setEpoch(3)
                                .addAllEvents(MANY)
                                .addLeases(SourceLease.newBuilder().setId(5))
                                .setMark(9)))
                .addCommands(Command.newBuilder().setUser("between"))
                .addCommands(Command.newBuilder()
                        .setByCluster(true)
                        .setPlace(Place.newBuilder()
                                .setComplete(PlacedChanges.newBuilder().addAllEvents(MANY))
                                .setTimeline(4)))
                .build();
        ByteString entry = ByteString.copyFrom(new byte[] {1}).concat(written.toByteString());

        for (ByteBuffer form : List.of(entry.asReadOnlyByteBuffer(), ByteBuffer.wrap(entry.toByteArray()))) {
            CommandBatch read = LogEntryDecoder.decode(form);
            Follow follow = read.getCommands(0).getFollow();
            PlacedChanges complete = read.getCommands(2).getPlace().getComplete();
            assertThat(List.of(follow.getEventsCount(), complete.getEventsCount()))
                    .containsOnly(1);
            assertThat(RevisionEvents.of(follow)).isEqualTo(MANY);
            assertThat(RevisionEvents.of(complete)).isEqualTo(MANY);
            assertThat(CommandBatch.parseFrom(read.toByteString())).isEqualTo(written);
        }
        assertThat(LogEntryDecoder.timeMillis(entry)).isEqualTo(77);
    }

    @Test
    void lastOfEachKey_keyChangedTwice_takesThePlaceOfItsLastEvent() {
        assertThat(RevisionEvents.lastOfEachKey(List.of(event("a", 1), event("b", 1), event("a", 2), event("c", 1))))
                .containsExactly(event("b", 1), event("a", 2), event("c", 1));
    }

    @Test
    void lastOfEachKey_soManyKeysThatHashesCollide_keepsAll() {
        List<Event> events = IntStream.range(0, 250_000)
                .mapToObj(i -> event("key/" + i * 7_919L, 1))
                .toList();
        assertThat(RevisionEvents.lastOfEachKey(events).size()).isEqualTo(events.size());
    }
}
