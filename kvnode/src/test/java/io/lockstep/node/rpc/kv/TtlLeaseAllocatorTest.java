package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TtlLeaseAllocatorTest {
    private final TtlLeaseAllocator leases = new TtlLeaseAllocator(new AtomicLong()::incrementAndGet);

    @Test
    void lease_isSharedByOneUserAndTtlForASecond() {
        assertThat(List.of(
                        leases.idFor("ann", 50, 1, 0),
                        leases.idFor("bob", 50, 1, 0),
                        leases.idFor("ann", 6, 1, 0),
                        leases.idFor("ann", 50, 1, 999_999_999),
                        leases.idFor("ann", 50, 1, 1_000_000_000)))
                .containsExactly(1L, 2L, 3L, 1L, 4L);
    }

    @Test
    void shortLease_isSharedForATwentiethOfItsTtl() {
        assertThat(List.of(
                        leases.idFor("", 2, 1, 0),
                        leases.idFor("", 2, 1, 99_999_999),
                        leases.idFor("", 2, 1, 100_000_000)))
                .containsExactly(1L, 1L, 2L);
    }

    @Test
    void lease_withManyKeysOrBytes_isReplaced() {
        for (int key = 0; key < 1_000; key++) {
            assertThat(leases.idFor("", 50, 1, 0)).isEqualTo(1);
        }
        assertThat(leases.idFor("", 50, 3 << 20, 0)).isEqualTo(2);
        assertThat(leases.idFor("", 50, 3 << 20, 0)).isEqualTo(3);
    }
}
