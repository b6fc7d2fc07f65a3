package io.lockstep.node.serve.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.serve.upkeep.EarlySnapshotTrigger.Size;
import io.lockstep.node.serve.upkeep.EarlySnapshotTrigger.Sizes;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class EarlySnapshotTriggerTest {
    private Sizes sizes;
    private boolean renewed;
    private long minutes;
    private long logBytes;
    private final EarlySnapshotTrigger snapshotTrigger =
            new EarlySnapshotTrigger(() -> sizes, cause -> renewed = true, Runnable::run, 0);

    private boolean renews(Size snapshot, Size state) {
        sizes = new Sizes(snapshot, state, logBytes);
        renewed = false;
        snapshotTrigger.onTick(TimeUnit.MINUTES.toNanos(++minutes));
        return renewed;
    }

    @Test
    void log_thatOutgrowsTheState_isCutAtMostOnceAnHour() {
        Size small = new Size(20, 1 << 20);
        Size large = new Size(20, 100 << 20);
        logBytes = 20 << 20;
        minutes = 60;
        assertThat(renews(large, large)).isFalse();
        assertThat(renews(small, small)).isTrue();
        assertThat(renews(small, small)).isFalse();
    }

    @Test
    void snapshot_farLargerThanTheState_isRenewed() {
        assertThat(renews(new Size(30, 300 << 20), new Size(20, 200 << 20))).isFalse();
        assertThat(renews(new Size(30, 300 << 20), new Size(20, 100 << 20))).isTrue();
    }

    @Test
    void snapshot_ofManyTables_isRenewedOnceTheyAreAllJoined() {
        Size snapshot = new Size(5000, 1 << 20);
        assertThat(renews(snapshot, new Size(4000, 1 << 20))).isFalse();
        assertThat(renews(snapshot, new Size(20, 1 << 20))).isFalse();
        assertThat(renews(snapshot, new Size(19, 1 << 20))).isTrue();
    }
}
