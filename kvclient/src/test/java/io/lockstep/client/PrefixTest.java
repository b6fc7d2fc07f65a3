package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare.CompareTarget;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.client.internal.backend.KeyPrefix;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PrefixTest {
    private static final KeyPrefix TEAM = KeyPrefix.NONE.then("team/");

    @Test
    void range_belowAPrefix_neverLeavesIt() {
        assertThat(TEAM.addTo(KeyRange.single("a"))).isEqualTo(KeyRange.single("team/a"));
        assertThat(TEAM.addTo(KeyRange.prefix("a"))).isEqualTo(KeyRange.prefix("team/a"));
        assertThat(TEAM.addTo(KeyRange.between("a", "c"))).isEqualTo(KeyRange.between("team/a", "team/c"));
        assertThat(TEAM.addTo(KeyRange.from("b"))).isEqualTo(KeyRange.between("team/b", "team0"));
        assertThat(TEAM.addTo(KeyRange.prefix(""))).isEqualTo(KeyRange.between("team/\0", "team0"));
    }

    @Test
    void range_withoutAPrefix_staysAsItIs() {
        for (KeyRange range : List.of(KeyRange.single("a"), KeyRange.prefix("a"), KeyRange.prefix(""))) {
            assertThat(KeyPrefix.NONE.addTo(range)).isEqualTo(range);
        }
    }

    @Test
    void emptyKey_belowAPrefix_staysEmptySoThatTheServerRefusesIt() {
        assertThat(TEAM.addTo(KeyRange.single(""))).isEqualTo(KeyRange.single(""));
    }

    @Test
    void key_addedAndRemoved_isTheSame() {
        ByteString key = ByteString.copyFromUtf8("jobs/1");

        assertThat(TEAM.addTo(key)).isEqualTo(ByteString.copyFromUtf8("team/jobs/1"));
        assertThat(TEAM.removeFrom(TEAM.addTo(key))).isEqualTo(key);
    }

    @Test
    void transaction_belowAPrefix_hasItInEveryConditionAndStep() {
        Txn inner = Txn.when(Compare.exists("a")).then(Op.get("b")).otherwise(Op.delete("c"));
        TxnRequest txn = Txn.when(Compare.version("d").greaterThan(0).forRange("e"))
                .then(Op.put("f", "1"), Op.txn(inner))
                .otherwise(Op.delete(KeyRange.prefix("g")))
                .toRequest(TEAM);

        assertThat(txn.getCompare(0).getTarget()).isEqualTo(CompareTarget.VERSION);
        assertThat(txn.getCompare(0).getKey().toStringUtf8()).isEqualTo("team/d");
        assertThat(txn.getCompare(0).getRangeEnd().toStringUtf8()).isEqualTo("team/e");
        RequestOp put = txn.getSuccess(0);
        assertThat(put.getRequestPut().getKey().toStringUtf8()).isEqualTo("team/f");
        TxnRequest nested = txn.getSuccess(1).getRequestTxn();
        assertThat(nested.getCompare(0).getKey().toStringUtf8()).isEqualTo("team/a");
        assertThat(nested.getSuccess(0).getRequestRange().getKey().toStringUtf8())
                .isEqualTo("team/b");
        assertThat(nested.getFailure(0).getRequestDeleteRange().getKey().toStringUtf8())
                .isEqualTo("team/c");
        assertThat(txn.getFailure(0).getRequestDeleteRange().getRangeEnd().toStringUtf8())
                .isEqualTo("team/h");
    }
}
