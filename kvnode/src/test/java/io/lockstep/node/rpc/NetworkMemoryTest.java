package io.lockstep.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NetworkMemoryTest {
    private static final long MIB = 1 << 20;

    @Test
    void bounds_withALargeHeap_leaveDirectMemoryForOthers() {
        NetworkMemory memory = new NetworkMemory(2048 * MIB, 256 * MIB);

        assertThat(memory.answerBytes()).isEqualTo(96 * MIB);
        assertThat(memory.httpBytes()).isEqualTo(48 * MIB);
    }

    @Test
    void bounds_withAsMuchDirectMemoryAsHeap_areSharesOfTheHeapUpToAMaximum() {
        assertThat(new NetworkMemory(128 * MIB, 128 * MIB).answerBytes()).isEqualTo(32 * MIB);
        assertThat(new NetworkMemory(8192 * MIB, 8192 * MIB).answerBytes()).isEqualTo(256 * MIB);
    }

    @Test
    void directMemory_ofThisProcess_isWhatNettyFinds() {
        assertThat(NetworkMemory.ofThisProcess().directBytes())
                .isEqualTo(io.netty.util.internal.PlatformDependent.maxDirectMemory());
    }
}
