package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class OpTest {
    @ParameterizedTest
    @EnumSource(names = {"ALL", "SITES"})
    void step_withALevelThatTheServerWouldIgnore_isRefused(Ack ack) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Op.put("k", "v", PutOptions.DEFAULT.ack(ack)))
                .withMessageContaining("outermost transaction");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Op.txn(Txn.of(Op.put("k", "v")).ack(ack)))
                .withMessageContaining("outermost transaction");
    }
}
