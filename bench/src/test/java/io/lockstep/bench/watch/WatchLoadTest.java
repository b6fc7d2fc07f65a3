package io.lockstep.bench.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class WatchLoadTest {
    @TempDir
    Path directory;

    @Test
    void everyEvent_isCountedAtEveryWatcherOfItsKey() throws InterruptedException {
        WatchSpec spec = new WatchSpec(20, 5, 6, 200, 1, 1, 32);
        try (KvNode node = KvNode.start(NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("http://127.0.0.1:0")
                .build())) {
            LoadSpec.Target target = new LoadSpec.Target(
                    List.of("127.0.0.1:" + node.clientAddresses().get(0).getPort()), 2);
            try (GrpcConnections forPuts = new GrpcConnections(target);
                    GrpcConnections forWatchers = new GrpcConnections(target);
                    WatchLoad load = new WatchLoad(spec, forPuts)) {
                load.watch(forWatchers);

                load.warmUp();
                WatchResult result = load.run();

                assertThat(spec.streams()).isEqualTo(4);
                assertThat(result.puts()).isEqualTo(2 * 200);
                assertThat(result.arrived()).isEqualTo(2 * 200 * 4);
                assertThat(result.missing() + result.astray() + result.failedPuts())
                        .isZero();
                assertThat(result.maxMillis()).isPositive().isGreaterThanOrEqualTo(result.p50Millis());
            }
        }
    }

    @Test
    void events_lostRepeatedOrLate_areReported() {
        EventDeliveryTracker tracker = new EventDeliveryTracker(new WatchSpec(4, 2, 1, 2, 0, 1, 32));
        tracker.begins(0, System.nanoTime());
        tracker.begins(1, System.nanoTime());
        tracker.acknowledged();
        tracker.received(0, true);
        tracker.received(0, true);
        tracker.received(0, false);
        tracker.failed(1);

        assertThat(tracker.missing()).isZero();
        assertThat(tracker.result().astray()).isEqualTo(1);
        assertThat(tracker.result().failedPuts()).isEqualTo(1);

        EventDeliveryTracker other = new EventDeliveryTracker(new WatchSpec(4, 2, 1, 2, 0, 1, 32));
        other.received(0, true);
        assertThat(other.missing()).isEqualTo(3);
    }

    @Test
    void spec_beyondItsBounds_saysWhich() {
        assertThatThrownBy(() -> new WatchSpec(0, 1, 1, 1, 0, 1, 32))
                .hasMessage("watchers is 0; allowed are 1 to 200000");
        assertThatThrownBy(() -> new WatchSpec(1, 1, 1, 1, 0, 1, 3))
                .hasMessage("value size is 3; allowed are 4 to 1048576");
    }
}
