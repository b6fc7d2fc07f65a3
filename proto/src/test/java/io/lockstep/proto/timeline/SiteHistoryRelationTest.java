package io.lockstep.proto.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.site.History;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteHistoryRelationTest {
    /** Reads "7>1 9>100 @120": timeline 7 from an empty store, timeline 9 after revision 100, and revision 120. "#3>50" is mark 3 after revision 50. */
    private static History history(String text) {
        History.Builder history = History.newBuilder();
        for (String word : text.split(" +")) {
            if (word.startsWith("@")) {
                history.setRevision(Long.parseLong(word.substring(1)));
            } else if (word.startsWith("#")) {
                String[] mark = word.substring(1).split(">");
                history.addMarksBuilder().setId(Long.parseLong(mark[0])).setAfter(Long.parseLong(mark[1]));
            } else {
                history.addTimelines(Timeline.newBuilder()
                        .setId(Long.parseLong(word.split(">")[0]))
                        .setParentRevision(Long.parseLong(word.split(">")[1])));
            }
        }
        return history.build();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a standby lags               | 7>1 @80         | 7>1 @120           | BEHIND    | 80
            a standby has everything     | 7>1 @120        | 7>1 @120           | BEHIND    | 120
            an empty store               | 5>1 @1          | 7>1 @120           | BEHIND    | 1
            before the other's promotion | 7>1 @100        | 7>1 9>100 @5000    | BEHIND    | 100
            it listed more than it had   | 7>1 8>100 @80   | 7>1 9>90 @5000     | BEHIND    | 80
            promoted before it got there | 7>1 8>100 9>80 @5000 | 7>1 8>100 @120 | PARTED   | 80
            a lost site returns          | 7>1 @120        | 7>1 9>100 @5000    | PARTED    | 100
            two promotions               | 7>1 8>90 @4000  | 7>1 9>100 @5000    | PARTED    | 90
            the source was restored      | 7>1 @120        | 7>1 9>100 @100     | AHEAD     | 100
            a restore has no id yet      | 7>1 0>100 @120  | 7>1 0>100 @120     | PARTED    | 100
            the source was wiped         | 7>1 @120        | 9>1 @300           | UNRELATED | 0
            the source is an etcd        | 7>1 @120        | @300               | UNKNOWN   | 0
            this site was upgraded       | @120            | 7>1 @300           | UNKNOWN   | 0
            the other list began late    | 7>1 @120        | 9>100 @300         | UNKNOWN   | 0
            the source elected a leader  | 7>1 #1>1 @80    | 7>1 #1>1 #2>80 @120 | BEHIND   | 80
            it knows a mark ahead of it  | 7>1 #1>1 #2>90 @80 | 7>1 #1>1 #3>85 @120 | BEHIND | 80
            the source was set back      | 7>1 #1>1 @80    | 7>1 #1>1 #2>60 @60 | AHEAD     | 60
            set back, and written again  | 7>1 #1>1 #2>70 @80 | 7>1 #1>1 #3>60 @120 | PARTED | 60
            set back to the empty store  | 7>1 #1>1 @80    | 7>1 #2>1 @120      | PARTED    | 1
            set back to before its marks | 7>1 #1>50 @80   | 7>1 #2>70 @120     | PARTED    | 0
            the source dropped old marks | 7>1 #1>1 @80    | 7>1 #9>100 @120    | BEHIND    | 80
            only the source has marks    | 7>1 @80         | 7>1 #1>50 @120     | BEHIND    | 80
            """)
    void histories_compared_giveTheLastSharedRevision(
            String situation, String mine, String theirs, SiteHistoryRelation.Kind kind, long shared) {
        assertThat(SiteHistoryRelation.of(history(mine), history(theirs)))
                .isEqualTo(new SiteHistoryRelation(kind, shared, true));
    }

    @Test
    void sitesWithoutTimelines_afterAPromotion_havePartedWhereItSkipped() {
        SiteRecord lost = SiteRecord.getDefaultInstance();
        SiteRecord promoted = SiteRecord.newBuilder()
                .setSharedRevision(100)
                .setFirstRevision(5_001)
                .build();

        assertThat(SiteHistoryRelation.of(lost, 120, promoted, 5_010))
                .isEqualTo(new SiteHistoryRelation(SiteHistoryRelation.Kind.PARTED, 100, false));
        assertThat(SiteHistoryRelation.of(lost, 5_005, promoted, 5_010).kind())
                .isEqualTo(SiteHistoryRelation.Kind.UNKNOWN);
    }
}
