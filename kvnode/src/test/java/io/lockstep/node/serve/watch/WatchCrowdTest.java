package io.lockstep.node.serve.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.node.state.mvcc.ChangeChunk;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Many watchers share their events, and one budget for those that wait for clients. */
class WatchCrowdTest {
    private static final long BUDGET_BYTES = 4000;
    private static final WatchLimits LIMITS = new WatchLimits(
            1 << 20,
            BUDGET_BYTES,
            new ChangeChunk.Limit(100, 1 << 20, 1 << 20),
            100,
            1 << 20,
            200,
            2000,
            Duration.ofHours(1));

    @AutoClose
    private final WatchHub hub = new WatchHub(LIMITS, () -> {
        throw new IllegalStateException("not asked here");
    });

    private final History history = new History();
    private final WatchCore core = new WatchCore(LIMITS, history::revision, bound -> 0);

    @Test
    void deletion_forManyWatchersOfOverlappingRanges_isEncodedOnce() {
        List<RecordingSink> crowd = crowd(200, i -> watch("k", "l" + i, 0));

        deleteKeys("k", 500);

        assertThat(crowd).allMatch(sink -> sink.of(0).size() == 500);
        assertThat(RecordingSink.unsentBytes(crowd)).isEqualTo(RecordingSink.unsentBytes(crowd.subList(0, 1)));
    }

    @Test
    void watchers_thatResumeFromDifferentRevisions_shareAllButTheirFirstResponse() {
        IntStream.range(0, 25).forEach(i -> put("k"));
        List<RecordingSink> crowd = crowd(99, i -> watch("k", "", 2 + i % 3));

        catchUp();

        assertThat(core.unsynced()).isZero();
        assertThat(crowd.get(2).of(0)).hasSize(23).startsWith("4+k");
        assertThat(crowd.stream().flatMap(sink -> sink.unsent.stream()).distinct())
                .hasSize(crowd.get(0).unsent.size() + 2);
    }

    @Test
    void sharedResponse_countsUntilItsLastStreamHasSentIt() {
        List<RecordingSink> crowd = crowd(2, i -> watch("k", "", 0));
        put("k");

        crowd.get(0).resume();
        core.tick(0);
        assertThat(core.stats(2).unsentBytes()).as("while one stream holds it").isPositive();

        crowd.get(1).resume();
        core.tick(0);
        assertThat(core.stats(2).unsentBytes()).isZero();
    }

    @Test
    void longReplay_takesTurnsWithAWatcherThatIsNearlySynced() {
        IntStream.range(0, 500).forEach(i -> put("k"));
        watch("other", "", 2);
        RecordingSink recent = watch("k", "", 501);

        catchUp();
        catchUp();

        assertThat(recent.of(0)).containsExactly("501+k");
    }

    @Test
    void stalledConnection_withManyStreams_leavesMemoryForOthers() {
        List<RecordingSink> greedy = crowd(200, i -> watch("k" + i, "", 0));
        greedy.forEach(sink -> sink.connection = "one");
        RecordingSink modest = watch("m", "", 0);

        IntStream.range(0, 200).forEach(i -> put("k" + i));
        put("m");

        assertThat(modest.of(0)).hasSize(1);
        assertThat(RecordingSink.unsentBytes(greedy)).isLessThan(BUDGET_BYTES / 4);
    }

    @Test
    void revisionBeyondTheBudget_delaysLargeResponsesUntilItsClientStalls_andNoSmallOnes() {
        RecordingSink slow = watch("a", "b", 0);
        slow.paused = true;
        RecordingSink large = watch("b", "c", 0);
        RecordingSink small = watch("c", "", 0);
        deleteKeys("a", 500);
        deleteKeys("b", 500);
        put("c");
        assertThat(small.of(0)).hasSize(1);

        core.tick(0);
        slow.sentBytes++;
        core.tick(RecordingSink.STALL_NANOS);
        assertThat(slow.discarded).isFalse();
        assertThat(large.of(0)).isEmpty();
        assertThat(core.nextCatchUp()).isNull();

        core.tick(2 * RecordingSink.STALL_NANOS);
        assertThat(slow.discarded).isTrue();
        catchUp();
        assertThat(large.of(0)).hasSize(500);
    }

    @Test
    void stalledStream_forWhoseMemoryNobodyWaits_staysOpen() {
        RecordingSink stalled = watch("a", "b", 0);
        stalled.paused = true;
        deleteKeys("a", 500);
        deleteKeys("a", 500);

        core.tick(0);
        core.tick(10 * RecordingSink.STALL_NANOS);

        assertThat(stalled.discarded).isFalse();
    }

    /** Returns watchers whose clients do not read. */
    private static List<RecordingSink> crowd(int size, IntFunction<RecordingSink> watch) {
        List<RecordingSink> crowd = IntStream.range(0, size).mapToObj(watch).toList();
        crowd.forEach(sink -> sink.paused = true);
        return crowd;
    }

    private RecordingSink watch(String key, String end, long from) {
        RecordingSink sink = new RecordingSink();
        core.create(
                new WatchStream(hub, sink),
                WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setRangeEnd(ByteString.copyFromUtf8(end))
                        .setStartRevision(from)
                        .build());
        return sink;
    }

    private void put(String key) {
        core.changes(history.batch(List.of(List.of(key))));
    }

    private void deleteKeys(String prefix, int count) {
        core.changes(history.batch(List.of(
                IntStream.range(0, count).mapToObj(i -> "-" + prefix + i).toList())));
    }

    private void catchUp() {
        core.caughtUp(core.nextCatchUp().read(history, LIMITS.history()));
    }
}
