package io.lockstep.node.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.archive.ModelStore.Write;
import io.lockstep.node.archive.plan.LogCoverage;
import io.lockstep.node.archive.plan.RestorePlanner;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One run, with one write in each segment, so a segment's number is its revision. Times are in hours, and it is 100 now. */
final class PlannerTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final LeaderRun RUN = LeaderRun.first(1, 0, 7, 1);

    private final ModelStore store = new ModelStore();
    private final List<String> notes = new ArrayList<>();

    /** @param hours the time of each segment. A star adds a base, and a dash is a lost segment */
    private RestorePlanner archive(String hours) throws IOException {
        Write last = new Write(0, 0, 0, 0, 0);
        for (String word : hours.split(" ", -1)) {
            long number = last.index() + 1;
            long millis = word.equals("-") ? 0 : Long.parseLong(word.replace("*", "")) * HOUR;
            Write next = new Write(0, number, number, 0, millis);
            ObjectName name = new ObjectName(RUN, number, millis, number, RUN.id(), ObjectName.Kind.SEGMENT);
            ModelStore.Stored stored =
                    new ModelStore.Stored(List.of(last, next), History.getDefaultInstance(), null, 0);
            if (millis > 0) {
                store.put(name, stored);
            }
            if (word.endsWith("*")) {
                store.put(name.piece(0, true), stored);
            }
            last = next;
        }
        return new RestorePlanner(new Catalog(store.names), store, 100 * HOUR);
    }

    private static RestoreTarget hour(long hour) {
        return RestoreTarget.time(hour * HOUR);
    }

    private long restore(RestorePlanner planner, RestoreTarget target) throws IOException {
        return store.follow(planner.plan(target, "", notes::add)).orElseThrow().revision();
    }

    @Test
    void clock_onceAhead_cutsNoLaterRestore() throws IOException {
        RestorePlanner planner = archive("1* 2 9000* 4 5 7");

        assertThat(restore(planner, RestoreTarget.LATEST)).isEqualTo(6);
        assertThat(restore(planner, hour(6))).isEqualTo(5);
        assertThat(notes).singleElement().asString().contains("were ignored");
        assertThat(planner.warnings()).singleElement().asString().contains("the time falls");
    }

    @Test
    void time_passedTwice_isRefusedWithRevisions_andTheAuditTrailHasBoth() throws IOException {
        RestorePlanner planner = archive("1* 2 9 4 5 7 10");

        assertThatThrownBy(() -> restore(planner, hour(6))).hasMessageContainingAll("--at 2 (", "--at 5 (");
        assertThat(restore(planner, RestoreTarget.revision(5))).isEqualTo(5);
        assertThat(planner.excerpts(hour(6), hour(6), notes::add))
                .extracting(each -> each.afterIndex() + "-" + each.lastIndex())
                .containsExactly("2-5");
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 0", "1, 4, 1", "4, 5, 1", "5, 9, 1", "7, 9, 0"})
    void logGap_isNamedIfItOverlapsTheSpan(long since, long until, int gaps) throws IOException {
        assertThat(archive("1* 3 - 6* 8").logCoverage().gaps(hour(since), hour(until)))
                .hasSize(gaps);
    }

    @Test
    void logGap_betweenTwoChains_isNamedAlthoughNoSegmentIsMissing() throws IOException {
        install(1, 1, 9);
        install(2, 5, 20);
        LogCoverage log = new RestorePlanner(new Catalog(store.names), store, 100 * HOUR).logCoverage();

        assertThat(log.gaps(hour(2), hour(3))).singleElement().asString().contains("(revision 9) to", "(revision 20)");
        assertThat(log.gaps(RestoreTarget.revision(10), RestoreTarget.revision(11)))
                .hasSize(1);
        assertThat(log.gaps(RestoreTarget.revision(2), RestoreTarget.revision(9)))
                .isEmpty();
        assertThat(log.endsBefore(hour(5))).isFalse();
        assertThat(log.endsBefore(hour(6))).isTrue();
    }

    /** Adds the chain of a cluster that began empty, with one segment and its base. */
    private void install(int timeline, long hour, long revision, Timeline... later) {
        LeaderRun run = LeaderRun.first(1, hour * HOUR, timeline, (int) hour);
        ObjectName name = new ObjectName(run, 1, hour * HOUR, revision, 0, ObjectName.Kind.SEGMENT);
        History history = History.newBuilder()
                .addTimelines(Timeline.newBuilder().setId(timeline))
                .addAllTimelines(List.of(later))
                .setRevision(revision)
                .build();
        ModelStore.Stored stored =
                new ModelStore.Stored(List.of(new Write(timeline, 1, revision, 0, 0)), history, null, 0);
        store.put(name, stored);
        store.put(name.piece(0, true), stored);
    }

    private long latest() throws IOException {
        return restore(new RestorePlanner(new Catalog(store.names), store, 100 * HOUR), RestoreTarget.LATEST);
    }

    @Test
    void clusterWithoutKeys_competesWithAnEarlierOne_butNotWithALaterOne() throws IOException {
        install(1, 1, 1);
        install(2, 2, 9);
        assertThat(latest()).isEqualTo(9);

        install(3, 3, 1);
        assertThatThrownBy(this::latest).hasMessageContaining("several histories");
    }

    @Test
    void reinstallation_leftByARecovery_isNoContender_unlessItContinued() throws IOException {
        install(1, 1, 9);
        install(2, 2, 4);
        assertThatThrownBy(this::latest).hasMessageContaining("several histories");

        Timeline.Builder restored = Timeline.newBuilder().setId(3).setCause(Timeline.Cause.RESTORE);
        install(
                1,
                3,
                900,
                restored.setParentRevision(9).setStartedMillis(3 * HOUR).build());
        assertThat(latest()).isEqualTo(900);

        install(2, 4, 5);
        assertThatThrownBy(this::latest).hasMessageContaining("several histories");
    }

    @ParameterizedTest
    @CsvSource({
        "2 3 5* 6, 3, 1",
        "2 3 5* 6, 5, 0",
        "- - 5* 6, 3, 1",
        "2* - 5* 6, 2, 1",
        "2* 3 5* 6, 1, 0",
        "2* 9000* 4* 6, 3, 0"
    })
    void coverage_isAboutTheSpanThatWasAskedFor(String hours, long since, int gaps) throws IOException {
        assertThat(archive(hours).coverage(hour(since)).gaps()).hasSize(gaps);
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 0", "1, 4, 1", "4, 9, 1", "6, 9, 0"})
    void hole_countsOnlyBetweenSinceAndUntil(long since, long until, int holes) throws IOException {
        assertThat(archive("1* 3 - 5* 7").coverage(hour(since)).holes(hour(until)))
                .hasSize(holes);
    }
}
