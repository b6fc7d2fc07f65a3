package io.lockstep.node.base.loops;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FileDescriptorLimitTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLong open = new AtomicLong(100);
    private final FileDescriptorLimit limit = new FileDescriptorLimit("clients", 4, open::get, 512, 0);

    @Test
    void connections_beyondTheLimit_leaveTheNodeItsFiles() {
        int admitted = 0;
        for (int i = 0; i < 700; i++) {
            if (limit.admit(0, 0)) {
                open.incrementAndGet();
                admitted++;
            }
        }
        assertThat(admitted).isEqualTo(512 - 128 - 100);
        assertThat(limit.refused()).isEqualTo(700 - admitted);
        assertThat(limit.admit(0, SECOND)).isFalse();
    }

    @Test
    void connectionsThatEnd_makeRoomForOthers() {
        open.set(400);
        assertThat(limit.admit(0, 0)).isFalse();
        open.set(380);
        assertThat(limit.admit(0, SECOND)).isTrue();
    }
}
