package io.lockstep.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.network.ExecutedWrite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class WriteTrapTest {
    private final WriteTrap trap = new WriteTrap();

    @Test
    void trap_prefersNewKindsOfKeys_andBeginsAgainWhenThereAreNone() {
        assertThat(chooses("lock/694d71ddacfda227", false)).isFalse();
        assertThat(chooses("debit/1", false)).isTrue();
        assertThat(chooses("debit/22", false)).isFalse();
        assertThat(chooses("credit/22", false)).isTrue();

        assertThat(chooses("debit/3", true)).isTrue();
        assertThat(chooses("credit/3", false)).isTrue();
    }

    @Test
    void keys_thatDifferInARandomId_areOfOneKind() {
        assertThat(chooses("debit_01ARZ3NDEKTSV4RRFFQ69G5FAV", false)).isTrue();
        assertThat(chooses("debit_k3x9qzt2mw", false)).isFalse();
        assertThat(chooses("credit_k3x9qzt2mw", false)).isTrue();
    }

    private boolean chooses(String key, boolean any) {
        return trap.chooses(new ExecutedWrite("put", key, false), any);
    }
}
