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
    void toString_ofADroppedCopy_doesNotHideTheMistake() {
        Txn txn = Txn.of(GET);

        assertThat(txn.then(PUT)).hasToString("Txn[when=[], then=[get b, put a], otherwise=[]]");

        assertThatIllegalStateException().isThrownBy(txn::toRequest).withMessageContaining("(put a)");
    }
}
