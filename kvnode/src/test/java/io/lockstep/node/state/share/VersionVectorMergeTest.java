package io.lockstep.node.state.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The laws of the merge, on the rows that three sites reach by random writes and merges. */
class VersionVectorMergeTest {
    private static final int SITES = 3;

    private static List<Row> reachableRows(Random random) {
        Row[] sites = new Row[SITES];
        Arrays.fill(sites, Row.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
        List<Row> reached = new ArrayList<>();
        for (int number = 1; number <= 30; number++) {
            int site = random.nextInt(SITES);
            Row row = sites[site];
            Version written = next(row, site, number, random);
            sites[site] = switch (reached.isEmpty() ? 0 : random.nextInt(5)) {
                case 0, 1 -> VersionVectorMerge.write(row, written);
                case 2 -> VersionVectorMerge.resolve(row, written);
                default -> VersionVectorMerge.merge(row, reached.get(random.nextInt(reached.size())));
            };
            reached.add(sites[site]);
        }
        return reached;
    }

    private static Version next(Row row, int site, int number, Random random) {
        long clock = row.getVersionsCount() == 0 ? 0 : row.getVersions(0).getClockMicros();
        int value = random.nextInt(4);
        return Version.newBuilder()
                .setOrigin(site == 0 ? -1 : site)
                .setNumber(number)
                .setClockMicros(clock + 1 + random.nextInt(3))
                .setDeleted(value == 0)
                .setValue(ByteString.copyFromUtf8("v".repeat(value)))
                .build();
    }

    @Test
    void merge_isCommutativeAssociativeAndIdempotent_andShowsTheNewestVersion() {
        Random random = new Random(1);
        int conflicts = 0;
        for (int history = 0; history < 200; history++) {
            List<Row> rows = reachableRows(random);
            for (int i = 0; i < 20; i++) {
                Collections.shuffle(rows, random);
                Row one = rows.get(0);
                Row other = rows.get(1);
                Row merged = VersionVectorMerge.merge(one, other);

                assertThat(merged)
                        .isEqualTo(VersionVectorMerge.merge(other, one))
                        .isEqualTo(VersionVectorMerge.merge(merged, other));
                assertThat(VersionVectorMerge.merge(merged, rows.get(2)))
                        .isEqualTo(VersionVectorMerge.merge(one, VersionVectorMerge.merge(other, rows.get(2))));
                assertThat(merged.getVersions(0))
                        .isEqualTo(Collections.min(
                                List.of(one.getVersions(0), other.getVersions(0)), VersionVectorMerge.NEWEST_FIRST));
                conflicts += VersionVectorMerge.differing(merged).isEmpty() ? 0 : 1;
            }
        }
        assertThat(conflicts).isGreaterThan(500);
    }

    @Test
    void droppedHiddenVersions_doNotReturnInAMerge() {
        Random random = new Random(2);
        for (int history = 0; history < 50; history++) {
            for (Row row : reachableRows(random)) {
                Row dropped = VersionVectorMerge.without(row, version -> true);

                assertThat(dropped.getVersionsList()).containsExactly(row.getVersions(0));
                assertThat(VersionVectorMerge.merge(row, dropped)).isEqualTo(dropped);
            }
        }
    }
}
