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

    private final WatchToCommandPipeline feed = new WatchToCommandPipeline(LIMITS, 7, 10);

    private static Event event(long revision, String key) {
        return Event.newBuilder()
                .setKv(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setModRevision(revision))
                .build();
    }

    private static WatchResponse answer(Event... events) {
        return WatchResponse.newBuilder().addAllEvents(List.of(events)).build();
    }

    private static WatchResponse fragment(Event... events) {
        return answer(events).toBuilder().setFragment(true).build();
    }

    private static List<String> keys(Follow command) {
        return command.getEventsList().stream()
                .map(event -> event.getKv().getKey().toStringUtf8())
                .toList();
    }

    @Test
    void answerWithManyRevisions_becomesOneCommandForEach() {
        feed.onAnswer(answer(event(11, "a"), event(11, "b"), event(12, "a")));

        List<Follow> commands = feed.takeCommands();
        assertThat(commands).extracting(Follow::getPreviousRevision).containsExactly(10L, 11L);
        assertThat(commands).extracting(Follow::getEpoch).containsOnly(7L);
        assertThat(commands)
                .extracting(WatchToCommandPipelineTest::keys)
                .containsExactly(List.of("a", "b"), List.of("a"));
    }

    @Test
    void revisionInFragments_isProposedOnceAllOfItIsHere() {
        feed.onAnswer(fragment(event(11, "a")));
        feed.onAnswer(fragment(event(11, "b")));
        assertThat(feed.takeCommands()).isEmpty();

        feed.onAnswer(answer(event(11, "c"), event(12, "d")));
        assertThat(feed.takeCommands())
                .extracting(WatchToCommandPipelineTest::keys)
                .containsExactly(List.of("a", "b", "c"), List.of("d"));
    }

    @Test
    void skippedRevision_endsTheFeedAfterWhatCameBefore() {
        feed.onAnswer(answer(event(11, "a"), event(13, "b")));

        assertThat(feed.takeCommands()).extracting(Follow::getPreviousRevision).containsExactly(10L);
        assertThat(feed.isOver()).isFalse();
        feed.onOutcome(true);
        assertThat(feed.isOver()).isTrue();
        assertThat(feed.end()).contains(new End.OutOfOrder(12, 13));
    }

    @Test
    void revisionThatContinuesInAnAnswerOfItsOwn_isNotTakenForComplete() {
        feed.onAnswer(answer(event(11, "a")));
        feed.onAnswer(answer(event(11, "b")));

        assertThat(feed.end()).contains(new End.OutOfOrder(12, 11));
    }

    @Test
    void compactedWatch_saysSoOnceAllBeforeIsApplied() {
        feed.onAnswer(answer(event(11, "a")));
        feed.onAnswer(WatchResponse.newBuilder()
                .setCanceled(true)
                .setCompactRevision(50)
                .build());
        assertThat(feed.takeCommands()).hasSize(1);
        assertThat(feed.isOver()).isFalse();

        feed.onOutcome(true);
        assertThat(feed.isOver()).isTrue();
        assertThat(feed.end()).contains(new End.TooFarBehind(50));
    }

    @Test
    void revisionLargerThanACommand_isNotProposedInPart() {
        String longKey = "x".repeat(300);
        feed.onAnswer(fragment(event(11, longKey)));
        feed.onAnswer(fragment(event(11, longKey)));
        feed.onAnswer(answer(event(11, "end"), event(12, "next")));

        assertThat(feed.takeCommands()).isEmpty();
        assertThat(feed.isOver()).isTrue();
        assertThat(feed.end()).contains(new End.TooLarge(11));
    }

    @Test
    void commandsInFlight_areBoundedInNumberAndBytes() {
        for (int revision = 11; revision <= 15; revision++) {
            assertThat(feed.wantsMore()).isTrue();
            feed.onAnswer(answer(event(revision, "x".repeat(30))));
        }
        assertThat(feed.wantsMore()).isFalse();
        assertThat(feed.takeCommands()).hasSize(LIMITS.maxCommands());
        assertThat(feed.takeCommands()).isEmpty();

        feed.onOutcome(true);
        assertThat(feed.takeCommands()).hasSize(1);
        assertThat(feed.wantsMore()).isTrue();
    }

    @Test
    void failedCommand_endsTheFeedOnceAllOutcomesAreKnown() {
        feed.onAnswer(answer(event(11, "a"), event(12, "a"), event(13, "a"), event(14, "a")));
        assertThat(feed.takeCommands()).hasSize(3);
        feed.onOutcome(true);
        feed.onOutcome(false);
        assertThat(feed.takeCommands()).isEmpty();
        assertThat(feed.isOver()).isFalse();

        feed.onOutcome(false);
        assertThat(feed.isOver()).isTrue();
        assertThat(feed.end()).isEmpty();
    }

    /** A standby that starts again after each lost command, and a source whose answers are cut anywhere. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void anyAnswersAndAnyLostCommands_giveTheSourcesRevisionsInOrder(long seed) {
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
        WatchToCommandPipeline feed = new WatchToCommandPipeline(LIMITS, 1, standby.size());
        List<Event> rest = new ArrayList<>();
        source.subList(standby.size(), source.size()).forEach(rest::addAll);
        List<Follow> log = new ArrayList<>();
        while (!feed.isOver() && !(rest.isEmpty() && log.isEmpty() && standby.size() == source.size())) {
            if (feed.wantsMore() && !rest.isEmpty()) {
                List<Event> next = rest.subList(0, 1 + random.nextInt(Math.min(6, rest.size())));
                boolean cut = next.size() < rest.size()
                        && rest.get(next.size()).getKv().getModRevision()
                                == next.get(next.size() - 1).getKv().getModRevision();
                Event[] events = next.toArray(Event[]::new);
                feed.onAnswer(cut ? fragment(events) : answer(events));
                next.clear();
            }
            log.addAll(feed.takeCommands());
            if (!log.isEmpty() && random.nextBoolean()) {
                Follow command = log.remove(0);
                boolean applied = command.getPreviousRevision() == standby.size() && random.nextInt(20) > 0;
                if (applied) {
                    standby.add(command.getEventsList());
                }
                feed.onOutcome(applied);
            }
        }
    }

    @Test
    void siteThatIsTooBusy_getsTheRefusedCommandsAgain() {
        feed.onAnswer(answer(event(11, "a"), event(12, "b"), event(13, "c")));
        List<Follow> first = feed.takeCommands();
        feed.onRefusal(); // 12
        feed.proposeAgain();
        assertThat(feed.takeCommands()).as("11 may still be applied").isEmpty();
        feed.onOutcome(true); // 11
        feed.onOutcome(false); // 13 needs 12
        assertThat(feed.isOver()).isFalse();
        assertThat(feed.takeCommands()).as("not without a pause").isEmpty();

        feed.proposeAgain();
        assertThat(feed.takeCommands()).as("one at a time").containsExactly(first.get(1));
        feed.onOutcome(true);
        assertThat(feed.takeCommands()).containsExactly(first.get(2));
    }

    @Test
    void tinyEvents_countWithTheirHeap() {
        WatchToCommandPipeline small =
                new WatchToCommandPipeline(new WatchToCommandPipeline.Limits(3, 300, 500, 500), 7, 10);
        small.onAnswer(answer(event(11, "a"), event(11, "b")));
        assertThat(small.wantsMore()).isFalse();

        small.onAnswer(answer(event(12, "a"), event(12, "b"), event(12, "c")));
        assertThat(small.end()).contains(new WatchToCommandPipeline.End.TooLarge(12));
    }
}
