package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TxnTest {
    private static final Op PUT = Op.put("a", "secret");
    private static final Op GET = Op.get("b");

    @Test
    void lists_thatChangeLater_buildTheSameRequestAsArguments() {
        List<Compare> conditions = new ArrayList<>(List.of(Compare.exists("a")));
        List<Op> steps = new ArrayList<>(List.of(PUT, GET));
        Txn conditional = Txn.when(conditions).then(steps).otherwise(steps.reversed());
        Txn plain = Txn.of(steps);
        conditions.clear();
        steps.clear();

        assertThat(conditional.toRequest())
                .isEqualTo(Txn.when(Compare.exists("a"))
                        .then(PUT, GET)
                        .otherwise(GET, PUT)
                        .toRequest());
        assertThat(plain.toRequest().getSuccessList())
                .containsExactlyElementsOf(conditional.toRequest().getSuccessList())
                .hasSize(2);
    }

    @Test
    void toString_ofEachKindOfStep_namesKeysButNoValues() {
        Txn txn = Txn.when(
                        Compare.value("a").equalTo("secret"),
                        Compare.modRevision("b").equalTo(7))
                .then(PUT, Op.delete(KeyRange.prefix("c/")))
                .otherwise(GET, Op.txn(Txn.of(PUT)));

        assertThat(txn)
                .hasToString("Txn[when=[value of a, modRevision of b], then=[put a, delete c/...],"
                        + " otherwise=[get b, a nested transaction]]");
    }

    @Test
    void toString_ofManySteps_countsTheRest() {
        assertThat(Txn.of(Collections.nCopies(100, GET)))
                .hasToString("Txn[when=[], then=" + Collections.nCopies(8, "get b") + " and 92 more, otherwise=[]]");
    }

    @Test
    void transaction_withALongerVariant_keepsItsOwnSteps() {
        Txn order = Txn.when(Compare.missing("a")).then(PUT);
        Txn longer = order.then(GET).otherwise(GET);
        Txn _ = order.then(GET);

        assertThat(order.toRequest().getSuccessCount()).isOne();
        assertThat(order.toRequest().getFailureCount()).isZero();
        assertThat(longer.toRequest().getSuccessCount()).isEqualTo(2);
    }

    @Test
    void transaction_whoseOnlyStepsWereDropped_isRefusedEachTime() {
        Txn conditional = Txn.when(Compare.missing("a"));
        Txn plain = Txn.of();
        Txn _ = conditional.otherwise(GET);
        Txn _ = plain.then(PUT);

        for (Txn txn : List.of(conditional, conditional, conditional.ack(Ack.ALL), plain, Txn.of(Op.txn(plain)))) {
            assertThatIllegalStateException()
                    .isThrownBy(txn::toRequest)
                    .withMessageContainingAll("has no steps", "txn = txn.then(...)", "commit txn.then()");
        }
        assertThat(conditional.then().toRequest().getCompareCount()).isOne();
        assertThat(conditional.ack(Ack.ALL).then(PUT).toRequest().getSuccessCount())
                .isOne();
    }

    @Test
    void transaction_thatOnlyChecksOrHasAnEmptyListOfSteps_isAccepted() {
        Txn check = Txn.when(Compare.missing("a"));

        assertThat(check.toRequest().getCompareCount()).isOne();
        assertThat(check.then(List.of()).toRequest().getCompareCount()).isOne();
        assertThat(Txn.of(List.of()).toRequest().getSuccessCount()).isZero();
    }
}
