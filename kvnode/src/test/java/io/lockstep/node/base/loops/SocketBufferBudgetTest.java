package io.lockstep.node.base.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.admission.TestAdmission;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SocketBufferBudgetTest {
    private final SocketBufferBudget budget = new SocketBufferBudget(MemoryPlan.SMALLEST, TestAdmission.control());

    private static List<Channel> grantedOfAThousand(Predicate<Channel> reserve) {
        return Stream.<Channel>generate(EmbeddedChannel::new)
                .limit(1_000)
                .filter(reserve)
                .toList();
    }

    @Test
    void crowd_leavesHalfOfTheBudgetToFarClients() {
        assertThat(grantedOfAThousand(budget::reserveForNew)).hasSize(256);
        assertThat(grantedOfAThousand(budget::reserveForFar)).hasSize(256);
    }

    @Test
    void closedConnection_releasesItsBuffer() {
        grantedOfAThousand(budget::reserveForFar).get(0).close();

        assertThat(grantedOfAThousand(budget::reserveForFar)).hasSize(1);
    }

    @Test
    void smallBuffer_holdsFourPackets_exceptOnTheLoopback() {
        assertThat(SocketBufferBudget.smallSize(1_448)).hasValue(SocketBufferBudget.SMALL_BYTES);
        assertThat(SocketBufferBudget.smallSize(8_949)).hasValue(35_796);
        assertThat(SocketBufferBudget.smallSize(65_483)).isEmpty();
    }
}
