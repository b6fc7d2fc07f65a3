package io.lockstep.node.boot.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.log.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class WritePathWarmUpTest {
    private final List<CompletableFuture<?>> proposed = new ArrayList<>();
    private long revision = 1;
    private final WritePathWarmUp warmUp = new WritePathWarmUp(this::propose, () -> revision);

    private CompletableFuture<?> propose(Command.Builder command, long deadlineNanos) {
        assertThat(command.getRenewLeases().getLeasesList()).isEmpty();
        assertThat(FeatureLevel.neededBy(command)).isEqualTo(FeatureLevel.FLOOR);
        proposed.add(new CompletableFuture<>());
        return proposed.get(proposed.size() - 1);
    }

    @Test
    void run_idleCluster_proposesOneAfterTheOther() {
        warmUp.run(2);
        assertThat(proposed).hasSize(1);

        proposed.get(0).complete(null);
        proposed.get(1).complete(null);

        assertThat(proposed).hasSize(2);
    }

    @Test
    void run_clientWrites_stops() {
        warmUp.run(9);

        revision++;
        proposed.get(0).complete(null);

        assertThat(proposed).hasSize(1);
    }

    @Test
    void run_commandFails_stops() {
        warmUp.run(9);

        proposed.get(0).completeExceptionally(new IllegalStateException("the node stops"));

        assertThat(proposed).hasSize(1);
    }
}
