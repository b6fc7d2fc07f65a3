package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class CompactionCheckerTest {
    private static final String COMPACTED = "OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted";
    private final List<Operation> history = new ArrayList<>();

    /** The recorded operations never overlap in time. */
    private void did(Action action, String error) {
        long nanos = 100L * history.size();
        history.add(new Operation(
                history.size(),
                0,
                1,
                action,
                nanos,
                nanos + 10,
                error == null ? Outcome.OK : Outcome.FAIL,
                error == null ? new Response(50, true, List.of()) : null,
                error));
    }

    private CheckResult check() {
        return CompactionChecker.check(history, 0);
    }

    @Test
    void check_refusedBelowAndAnsweredFromTheCompactRevision_isValid() {
        did(new Action.ReadAt("k", 9), null);
        did(new Action.Compact(10), null);
        did(new Action.ReadAt("k", 9), COMPACTED);
        did(new Action.ReadAt("k", 10), null);
        assertThat(check().problems()).isEmpty();
    }

    @Test
    void check_readOfWhatWasForgotten_isInvalid() {
        did(new Action.Compact(10), null);
        did(new Action.ReadAt("k", 8), COMPACTED);
        did(new Action.ReadAt("k", 9), null);
        assertThat(check().problems()).singleElement().asString().startsWith("read after its compaction");
    }

    @Test
    void check_refusalOfWhatNobodyCompacted_isInvalid() {
        did(new Action.Compact(10), null);
        did(new Action.ReadAt("k", 10), COMPACTED);
        assertThat(check().problems())
                .singleElement()
                .asString()
                .startsWith("refused as compacted, without such a compaction");
    }

    @Test
    void check_knownRevisionCalledFuture_isInvalid() {
        did(new Action.ReadAt("k", 10), "OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
        assertThat(check().problems())
                .singleElement()
                .asString()
                .startsWith("refused as a future revision, although it existed");
    }

    @Test
    void check_readsThatCameTooLate_areCountedAndMustBeThere() {
        did(new Action.Compact(10), null);
        did(new Action.ReadAt("k", 10), null);
        assertThat(check().problems()).containsExactly("no read was refused as compacted");
        did(new Action.ReadAt("k", 9), COMPACTED);
        String summary = "1 compactions, 2 reads of old revisions, 1 of them refused as compacted";
        assertThat(check()).isEqualTo(new CheckResult("compaction", Verdict.VALID, summary, List.of()));
    }
}
