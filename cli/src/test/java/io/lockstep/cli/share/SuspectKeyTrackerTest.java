package io.lockstep.cli.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.output.SharedPrefixComparisonResult.Difference;
import io.lockstep.cli.output.SharedPrefixComparisonResult.State;
import io.lockstep.proto.share.Conflict;
import org.junit.jupiter.api.Test;

final class SuspectKeyTrackerTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("carts/ada");
    private static final State ABSENT = new State(null, null);

    private final SuspectKeyTracker suspects = new SuspectKeyTracker();

    SuspectKeyTrackerTest() {
        suspects.add(KEY);
    }

    private static State put(String value, long revision) {
        return new State(
                KeyValue.newBuilder()
                        .setValue(ByteString.copyFromUtf8(value))
                        .setModRevision(revision)
                        .build(),
                null);
    }

    @Test
    void key_equalAtOtherRevisions_isCleared() {
        suspects.recordReading(KEY, put("milk", 2), put("milk", 9));

        assertThat(suspects.undecided()).isZero();
        assertThat(suspects.proven()).isEmpty();
    }

    @Test
    void key_unchangedThroughTwoExchanges_differs() {
        suspects.recordReading(KEY, ABSENT, put("tea", 9));
        suspects.recordReading(KEY, ABSENT, put("tea", 9));
        assertThat(suspects.proven()).isEmpty();

        suspects.recordReading(KEY, ABSENT, put("tea", 9));

        assertThat(suspects.proven()).containsExactly(new Difference(KEY, ABSENT, put("tea", 9)));
        assertThat(suspects.undecided()).isZero();
    }

    @Test
    void key_rewrittenWithTheSameValue_staysUndecided() {
        for (int revision = 2; revision < 10; revision++) {
            suspects.recordReading(KEY, put("milk", revision), put("tea", 9));
        }

        assertThat(suspects.proven()).isEmpty();
        assertThat(suspects.undecided()).isOne();
    }

    @Test
    void key_withAConflictAtOneSiteOnly_isNotCleared() {
        suspects.recordReading(
                KEY, ABSENT, new State(null, Conflict.newBuilder().setKey(KEY).build()));

        assertThat(suspects.open()).containsExactly(KEY);
    }

    @Test
    void keys_beyondTheBound_areUndecided() {
        for (int key = 0; key < SuspectKeyTracker.MAX_KEYS; key++) {
            suspects.add(ByteString.copyFromUtf8("carts/" + key));
        }
        suspects.open().forEach(key -> suspects.recordReading(key, ABSENT, ABSENT));

        assertThat(suspects.undecided()).isOne();
    }
}
