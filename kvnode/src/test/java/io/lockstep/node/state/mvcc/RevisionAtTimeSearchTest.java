package io.lockstep.node.state.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.position.TimeLookupResult;
import io.lockstep.node.base.position.TimeToLogPosition;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.OpenDatabase;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.history.RevisionAtResponse.Candidate;
import io.lockstep.proto.site.Timeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RevisionAtTimeSearchTest {
    private static final long NOW = 100_000_000;
    private static final long FUTURE = 9 * NOW;

    private final List<Timeline> timelines = new ArrayList<>();
    private OpenDatabase opened;
    private ApplyBatch batch;
    private MvccWriter writer;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        opened = OpenDatabase.in(folder);
        batch = new ApplyBatch(opened.database());
        writer = new MvccWriter(batch, RevisionBounds.NEW_STORE, Long.MAX_VALUE);
    }

    @AfterEach
    void close() {
        opened.close();
    }

    /** Writes a revision of two keys for each stamp. */
    private void write(long... stamps) {
        for (long millis : stamps) {
            writer.stamp(new ChangeStamp(millis, ""));
            for (ByteString key : List.of(ByteString.copyFromUtf8("a"), ByteString.copyFromUtf8("b"))) {
                writer.put(key, key, 0, writer.newest(key));
            }
            writer.commitCommand();
        }
        writer.endBatch();
        batch.write();
    }

    private void restart() {
        writer = new MvccWriter(batch, writer.revisions(), Long.MAX_VALUE);
    }

    private ClockRegressionIndex.Regressions falls(Runnable mayContinue) {
        return writer.regressionIndex().regressions(opened.database(), writer.revisions(), mayContinue);
    }

    private RevisionAtResponse find(long millis) {
        RevisionAtRequest request = RevisionAtRequest.newBuilder()
                .setTimeMillis(millis)
                .setNowMillis(NOW)
                .build();
        return new RevisionAtTimeSearch(opened.database(), writer.revisions(), timelines)
                .find(request, falls(() -> {}))
                .build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clockOnceAhead_isPassedOver_orListsTheCandidates(boolean restarted) {
        write(10_000, 20_000, FUTURE, FUTURE, FUTURE, 60_000, 70_000);
        if (restarted) {
            restart();
        }

        assertThat(find(65_000).getRevision()).isEqualTo(7);
        assertThat(find(65_000).getPassedOverMillis()).isEqualTo(FUTURE);
        assertThat(find(40_000).getRevision()).isZero();
        assertThat(find(40_000).getCandidatesList())
                .extracting(Candidate::getRevision)
                .containsExactly(3L, 6L);
    }

    @Test
    void leadersDifferALittle_takesTheEarliest_andSaysSo() {
        write(10_000, 10_500, 10_100, 10_600);

        assertThat(find(10_200).getRevision()).isEqualTo(2);
        assertThat(find(10_200).getEarliest()).isTrue();
    }

    @Test
    void scan_thatIsEnded_continuesAtTheNextSearch_andIsNotRepeated() {
        write(LongStream.range(0, 2500).map(i -> 10_000 + i % 1024).toArray());
        restart();
        Runnable end = () -> {
            throw new IllegalStateException();
        };

        assertThatThrownBy(() -> falls(end)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> falls(end)).isInstanceOf(IllegalStateException.class);
        assertThat(falls(end).revisions()).containsExactly(1026L, 2050L);
        write(5);
        assertThat(falls(end).revisions()).containsExactly(1026L, 2050L, 2502L);
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 3 * ClockRegressionIndex.MAX_REGRESSIONS})
    @Tag("full")
    void anyStamps_giveWhatReadingEachWould_alsoIfTheFallsAreTooManyToList(int count) {
        Random random = new Random(count);
        long[] stamps = LongStream.range(0, count)
                .map(i -> 10_000 + 100 * i + random.nextInt(count > 300 ? 1900 : 150) + (i / 30 == 5 ? 9000 : 0))
                .toArray();
        write(LongStream.of(stamps).limit(count / 2).toArray());
        restart();
        write(LongStream.of(stamps).skip(count / 2).toArray());

        assertThat(falls(() -> {}).revisions()).hasSizeLessThanOrEqualTo(ClockRegressionIndex.MAX_REGRESSIONS);
        for (long millis = 9_000; millis < 12_000 + 100L * count; millis += 7L * count) {
            TimeToLogPosition each = new TimeToLogPosition(millis, NOW);
            each.see(1, 0);
            for (int i = 0; i < count; i++) {
                each.see(i + 2, stamps[i]);
            }
            TimeLookupResult expected = each.result();
            assertThat(find(millis).getRevision())
                    .as("at %d", millis)
                    .isEqualTo(
                            expected.verdict() == TimeLookupResult.Verdict.AMBIGUOUS
                                    ? 0
                                    : expected.first().last().place());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000})
    void revisionWithoutAStamp_hasTheTimeAtWhichTheNextTimelineBegan(long skipped) {
        write(0, 0);
        if (skipped > 0) {
            writer.skip(skipped);
        }
        timelines.add(Timeline.newBuilder()
                .setParentRevision(3)
                .setFirstRevision(4 + skipped)
                .setStartedMillis(20_000)
                .build());
        write(30_000);

        assertThat(LongStream.of(19_000, 25_000, 30_000).map(at -> find(at).getRevision()))
                .containsExactly(0L, 3 + skipped, 4 + skipped);
    }
}
