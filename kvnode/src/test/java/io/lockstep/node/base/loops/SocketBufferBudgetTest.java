package io.lockstep.node.base.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.MemoryPlan;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SocketBufferBudgetTest {
    private static final long NEAR_MICROS = 200;
    private static final long FAR_MICROS = 150_000;

    private final SocketBufferBudget budget = new SocketBufferBudget(MemoryPlan.SMALLEST);

    private long reserve(int connections, long roundTripMicros) {
        return IntStream.range(0, connections)
                .mapToLong(each -> budget.reserve(roundTripMicros))
                .sum();
    }

    @Test
    void aFewHundredConnections_keepTheKernelsBuffers() {
        assertThat(reserve(250, NEAR_MICROS)).isEqualTo(250L * SocketBufferBudget.KERNELS_BYTES);
    }

    @Test
    void smallestBuffer_holdsFourPackets_exceptOnTheLoopback() {
        int smallest = SocketBufferBudget.MIN_BYTES;

        assertThat(SocketBufferBudget.fixedSize(smallest, 1_448)).hasValue(smallest);
        assertThat(SocketBufferBudget.fixedSize(smallest, 8_949)).hasValue(35_796);
        assertThat(SocketBufferBudget.fixedSize(smallest, 65_483)).isEmpty();
        assertThat(SocketBufferBudget.fixedSize(SocketBufferBudget.KERNELS_BYTES, 1_448))
                .isEmpty();
    }

    @Test
    void farClient_inACrowdOfNearOnes_getsALargeBuffer() {
        reserve(3_700, NEAR_MICROS);

        assertThat(budget.reserve(NEAR_MICROS)).isEqualTo(SocketBufferBudget.MIN_BYTES);
        assertThat(budget.reserve(FAR_MICROS)).isEqualTo(SocketBufferBudget.MAX_BYTES);
    }

    @Test
    void crowdOfFarClients_staysWithinAQuarterOfTheLimit_andReleasesWhatItHeld() {
        assertThat(reserve(3_700, FAR_MICROS)).isLessThan(MemoryPlan.SMALLEST.limitBytes() / 4);
        assertThat(budget.reserve(FAR_MICROS)).isEqualTo(SocketBufferBudget.MIN_BYTES);

        budget.release(SocketBufferBudget.MAX_BYTES);

        assertThat(budget.reserve(FAR_MICROS)).isEqualTo(SocketBufferBudget.MAX_BYTES);
    }
}
