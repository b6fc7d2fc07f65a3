package io.lockstep.node.site.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.site.follow.WatchToCommandPipeline.End;
import io.lockstep.proto.log.Follow;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchToCommandPipelineTest {
    private static final WatchToCommandPipeline.Limits LIMITS =
            new WatchToCommandPipeline.Limits(3, 1_000, 500, 20_000);

    private final WatchToCommandPipeline pipeline = new WatchToCommandPipeline(LIMITS, 7, 10);

    private static Event event(long revision, String key) {
        return Event.newBuilder()
                .setKv(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setModRevision(revision))
                .build();
    }

    private static WatchResponse response(Event... events) {
        return WatchResponse.newBuilder().addAllEvents(List.of(events)).build();
    }

    private static WatchResponse fragment(Event... events) {
        return response(events).toBuilder().setFragment(true).build();
    }

    private static List<String> keys(Follow command) {
        return command.getEventsList().stream()
                .map(event -> event.getKv().getKey().toStringUtf8())
                .toList();
    }

    @Test
    void responseWithManyRevisions_becomesOneCommandForEach() {
        pipeline.onResponse(response(event(11, "a"), event(11, "b"), event(12, "a")));

        List<Follow> commands = pipeline.takeCommands();
        assertThat(commands).extracting(Follow::getPreviousRevision).containsExactly(10L, 11L);
        assertThat(commands).extracting(Follow::getEpoch).containsOnly(7L);
        assertThat(commands)
                .extracting(WatchToCommandPipelineTest::keys)
                .containsExactly(List.of("a", "b"), List.of("a"));
    }

    @Test
    void revisionInFragments_isProposedOnceAllOfItIsHere() {
        pipeline.onResponse(fragment(event(11, "a")));
        pipeline.onResponse(fragment(event(11, "b")));
        assertThat(pipeline.takeCommands()).isEmpty();

        pipeline.onResponse(response(event(11, "c"), event(12, "d")));
        assertThat(pipeline.takeCommands())
                .extracting(WatchToCommandPipelineTest::keys)
                .containsExactly(List.of("a", "b", "c"), List.of("d"));
    }

    @Test
    void skippedRevision_endsTheFeedAfterWhatCameBefore() {
        pipeline.onResponse(response(event(11, "a"), event(13, "b")));

        assertThat(pipeline.takeCommands())
                .extracting(Follow::getPreviousRevision)
                .containsExactly(10L);
        assertThat(pipeline.isOver()).isFalse();
        pipeline.onOutcome(true);
        assertThat(pipeline.isOver()).isTrue();
        assertThat(pipeline.end()).contains(new End.OutOfOrder(12, 13));
    }

    @Test
    void revisionThatContinuesInAResponseOfItsOwn_isNotTakenForComplete() {
        pipeline.onResponse(response(event(11, "a")));
        pipeline.onResponse(response(event(11, "b")));

        assertThat(pipeline.end()).contains(new End.OutOfOrder(12, 11));
    }

    @Test
    void compactedWatch_saysSoOnceAllBeforeIsApplied() {
        pipeline.onResponse(response(event(11, "a")));
        pipeline.onResponse(WatchResponse.newBuilder()
                .setCanceled(true)
                .setCompactRevision(50)
                .build());
        assertThat(pipeline.takeCommands()).hasSize(1);
        assertThat(pipeline.isOver()).isFalse();

        pipeline.onOutcome(true);
        assertThat(pipeline.isOver()).isTrue();
        assertThat(pipeline.end()).contains(new End.TooFarBehind(50));
    }

    @Test
    void revisionLargerThanACommand_isNotProposedInPart() {
        String longKey = "x".repeat(300);
        pipeline.onResponse(fragment(event(11, longKey)));
        pipeline.onResponse(fragment(event(11, longKey)));
        pipeline.onResponse(response(event(11, "end"), event(12, "next")));

        assertThat(pipeline.takeCommands()).isEmpty();
        assertThat(pipeline.isOver()).isTrue();
        assertThat(pipeline.end()).contains(new End.TooLarge(11));
    }

    @Test
    void commandsInFlight_areBoundedInNumberAndBytes() {
        for (int revision = 11; revision <= 15; revision++) {
            assertThat(pipeline.wantsMore()).isTrue();
            pipeline.onResponse(response(event(revision, "x".repeat(30))));
        }
        assertThat(pipeline.wantsMore()).isFalse();
        assertThat(pipeline.takeCommands()).hasSize(LIMITS.maxCommands());
        assertThat(pipeline.takeCommands()).isEmpty();

        pipeline.onOutcome(true);
        assertThat(pipeline.takeCommands()).hasSize(1);
        assertThat(pipeline.wantsMore()).isTrue();
    }

    @Test
    void failedCommand_endsTheFeedOnceAllOutcomesAreKnown() {
        pipeline.onResponse(response(event(11, "a"), event(12, "a"), event(13, "a"), event(14, "a")));
        assertThat(pipeline.takeCommands()).hasSize(3);
        pipeline.onOutcome(true);
        pipeline.onOutcome(false);
        assertThat(pipeline.takeCommands()).isEmpty();
        assertThat(pipeline.isOver()).isFalse();

        pipeline.onOutcome(false);
        assertThat(pipeline.isOver()).isTrue();
        assertThat(pipeline.end()).isEmpty();
    }

    /** A standby that starts again after each lost command, and a source whose responses are cut anywhere. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void anyResponsesAndAnyLostCommands_giveTheSourcesRevisionsInOrder(long seed) {
        Random random = new Random(seed);
        List<List<Event>> source = new ArrayList<>();
        for (int revision = 1; revision <= 200; revision++) {
            List<Event> events = new ArrayList<>();
            for (int key = random.nextInt(4); key >= 0; key--) {
                events.add(event(revision, "k" + key));
            }
            source.add(events);
        }
        List<List<Event>> standby = new ArrayList<>();
        while (standby.size() < source.size()) {
            follow(random, source, standby);
        }
        assertThat(standby).isEqualTo(source);
    }

    private static void follow(Random random, List<List<Event>> source, List<List<Event>> standby) {
        WatchToCommandPipeline pipeline = new WatchToCommandPipeline(LIMITS, 1, standby.size());
        List<Event> rest = new ArrayList<>();
        source.subList(standby.size(), source.size()).forEach(rest::addAll);
        List<Follow> log = new ArrayList<>();
        while (!pipeline.isOver() && !(rest.isEmpty() && log.isEmpty() && standby.size() == source.size())) {
            if (pipeline.wantsMore() && !rest.isEmpty()) {
                List<Event> next = rest.subList(0, 1 + random.nextInt(Math.min(6, rest.size())));
                boolean cut = next.size() < rest.size()
                        && rest.get(next.size()).getKv().getModRevision()
                                == next.get(next.size() - 1).getKv().getModRevision();
                Event[] events = next.toArray(Event[]::new);
                pipeline.onResponse(cut ? fragment(events) : response(events));
                next.clear();
            }
            log.addAll(pipeline.takeCommands());
            if (!log.isEmpty() && random.nextBoolean()) {
                Follow command = log.remove(0);
                boolean applied = command.getPreviousRevision() == standby.size() && random.nextInt(20) > 0;
                if (applied) {
                    standby.add(command.getEventsList());
                }
                pipeline.onOutcome(applied);
            }
        }
    }

    @Test
    void siteThatIsTooBusy_getsTheRefusedCommandsAgain() {
        pipeline.onResponse(response(event(11, "a"), event(12, "b"), event(13, "c")));
        List<Follow> first = pipeline.takeCommands();
        pipeline.onRefusal(); // 12
        pipeline.proposeAgain();
        assertThat(pipeline.takeCommands()).as("11 may still be applied").isEmpty();
        pipeline.onOutcome(true); // 11
        pipeline.onOutcome(false); // 13 needs 12
        assertThat(pipeline.isOver()).isFalse();
        assertThat(pipeline.takeCommands()).as("not without a pause").isEmpty();

        pipeline.proposeAgain();
        assertThat(pipeline.takeCommands()).as("one at a time").containsExactly(first.get(1));
        pipeline.onOutcome(true);
        assertThat(pipeline.takeCommands()).containsExactly(first.get(2));
    }

    @Test
    void tinyEvents_countWithTheirHeap() {
        WatchToCommandPipeline small =
                new WatchToCommandPipeline(new WatchToCommandPipeline.Limits(3, 300, 500, 500), 7, 10);
        small.onResponse(response(event(11, "a"), event(11, "b")));
        assertThat(small.wantsMore()).isFalse();

        small.onResponse(response(event(12, "a"), event(12, "b"), event(12, "c")));
        assertThat(small.end()).contains(new WatchToCommandPipeline.End.TooLarge(12));
    }
}
