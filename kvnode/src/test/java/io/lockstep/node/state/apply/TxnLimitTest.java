package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.Compare;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ResponseMemoryBudget;
import io.lockstep.proto.log.Command;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No transaction holds up the writes of all others for long. */
class TxnLimitTest {
    private static final int KEYS = 4096;
    private static final int WALKS_OF_A_MILLION = 1_000_000 / KEYS;

    @TempDir
    Path temp;

    private StateHarness withKeys() {
        StateHarness node = new StateHarness(temp.resolve("state"));
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < KEYS; i++) {
            txn.addSuccess(put("k%04d".formatted(i)));
        }
        assertThat(node.run(StateHarness.txn(txn)).rejection()).isNull();
        return node;
    }

    private static RequestOp.Builder put(String key) {
        return RequestOp.newBuilder().setRequestPut(putRequest(key));
    }

    private static TxnRequest.Builder comparing(int ranges) {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(put("done"));
        for (int i = 0; i < ranges; i++) {
            txn.addCompare(Compare.newBuilder()
                    .setKey(bytes("k"))
                    .setRangeEnd(bytes("l"))
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setVersion(1));
        }
        return txn;
    }

    /** Each looks at all keys, and answers with one. */
    private static TxnRequest.Builder reading(int ranges) {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(put("done"));
        for (int i = 0; i < ranges; i++) {
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder()
                            .setKey(bytes("k"))
                            .setRangeEnd(bytes("l"))
                            .setSortOrder(RangeRequest.SortOrder.DESCEND)
                            .setLimit(1)));
        }
        return txn;
    }

    @Test
    @Tag("full")
    void comparisons_ofMoreKeysThanAllowed_areRefusedAndNothingIsWritten() {
        try (StateHarness node = withKeys()) {
            CommandResult allowed = node.run(StateHarness.txn(comparing(WALKS_OF_A_MILLION)));
            assertThat(allowed.rejection()).isNull();

            // Nested ones count as well.
            TxnRequest.Builder nested = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(comparing(WALKS_OF_A_MILLION)))
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(comparing(1)));
            CommandResult refused = node.run(StateHarness.txn(nested));

            assertThat(refused.rejection()).isEqualTo(KvError.COMPARES_TOO_MUCH);
            assertThat(refused.revision()).isEqualTo(allowed.revision());
        }
    }

    @Test
    @Tag("full")
    void comparisons_ofMoreBytesThanAllowed_areRefused() {
        try (StateHarness node = new StateHarness(temp.resolve("state"))) {
            int valueBytes = 8 << 20;
            node.run(StateHarness.put("k", "x".repeat(valueBytes)));

            assertThat(node.run(StateHarness.txn(comparing((1 << 30) / valueBytes - 1)))
                            .rejection())
                    .isNull();
            assertThat(node.run(StateHarness.txn(comparing((1 << 30) / valueBytes)))
                            .rejection())
                    .isEqualTo(KvError.COMPARES_TOO_MUCH);
        }
    }

    @Test
    @Tag("full")
    void ranges_thatTakeTooLong_areNotAnsweredAndTheWritesStand() {
        try (StateHarness node = withKeys()) {
            node.nanosALook = Duration.ofMillis(90).toNanos();
            // Four looks at the clock within each range, and one before it.
            CommandResult answered = node.run(StateHarness.txn(reading(2)));
            assertThat(answered.rejection()).isNull();
            assertThat(answered.response()).isNotNull();

            CommandResult lost = node.run(StateHarness.txn(reading(3)));

            assertThat(lost.rejection()).isEqualTo(KvError.ANSWER_LOST);
            assertThat(lost.response()).isNull();
            assertThat(lost.revision()).isEqualTo(answered.revision() + 1);
        }
    }

    @Test
    @Tag("full")
    void ranges_thatTakeTooLong_afterNoChange_failDefinitely() {
        try (StateHarness node = withKeys()) {
            node.nanosALook = Duration.ofMillis(90).toNanos();
            TxnRequest.Builder failing = reading(3);
            failing.addAllFailure(failing.getSuccessList().subList(1, 4))
                    .addCompareBuilder()
                    .setKey(bytes("done"))
                    .setVersion(7);

            assertThat(node.run(StateHarness.txn(failing)).rejection()).isEqualTo(KvError.TXN_READS_TOO_LONG);
        }
    }

    @Test
    void previousValues_thatDoNotFit_areLeftInHistory_andTheErrorNamesTheirRevision() {
        try (StateHarness node = new StateHarness(temp.resolve("state"))) {
            long revision = node.run(StateHarness.put("k", "x".repeat(1 << 20))).revision();
            Command.Builder deletion = StateHarness.delete("k");
            deletion.getDeleteRangeBuilder().setPrevKv(true);

            ResponseMemoryBudget.unread(1L << 40);
            try {
                assertThat(node.run(deletion).refusal())
                        .isInstanceOf(KvException.Unknown.class)
                        .hasMessage(KvError.PREVIOUS_VALUES_LOST.text() + ": read them at revision " + revision);
            } finally {
                ResponseMemoryBudget.unread(-(1L << 40));
            }
            assertThat(node.state.revision()).isEqualTo(revision + 1);
        }
    }

    @Test
    @Tag("full")
    void ranges_thatTakeTooMuchMemory_areNotAnsweredAndLaterOnesAre() {
        try (StateHarness node = new StateHarness(temp.resolve("state"))) {
            int valueBytes = 8 << 20;
            node.run(StateHarness.put("k", "x".repeat(valueBytes)));
            int fit = (int) (Runtime.getRuntime().maxMemory() / 4 / valueBytes);

            assertThat(node.run(StateHarness.txn(reading(fit + 1))).rejection()).isEqualTo(KvError.ANSWER_LOST);
            assertThat(node.run(StateHarness.txn(reading(fit - 1))).rejection()).isNull();
            assertThat(node.run(StateHarness.txn(reading(fit - 1))).rejection()).isNull();
        }
    }
}
