package io.lockstep.node.rpc.response;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResponseMemoryLimitsTest {
    private static final long MIB = 1 << 20;

    @Test
    void bounds_withALargeHeap_leaveDirectMemoryForOthers() {
        ResponseMemoryLimits memory = new ResponseMemoryLimits(2048 * MIB, 256 * MIB);

        assertThat(memory.responseBytes()).isEqualTo(96 * MIB);
        assertThat(memory.httpBytes()).isEqualTo(48 * MIB);
        assertThat(memory.directScans()).isEqualTo(8);
    }

    @Test
    void bounds_withAsMuchDirectMemoryAsHeap_areSharesOfTheHeapUpToAMaximum() {
        assertThat(new ResponseMemoryLimits(128 * MIB, 128 * MIB).responseBytes())
                .isEqualTo(32 * MIB);
        assertThat(new ResponseMemoryLimits(8192 * MIB, 8192 * MIB).responseBytes())
                .isEqualTo(256 * MIB);
    }

    @Test
    void directMemory_ofThisProcess_isWhatNettyFinds() {
        assertThat(ResponseMemoryLimits.ofThisProcess().directBytes())
                .isEqualTo(io.netty.util.internal.PlatformDependent.maxDirectMemory());
    }
}
