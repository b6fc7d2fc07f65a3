package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.base.admission.HeapTooSmallException;
import io.lockstep.node.state.lease.Lease;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaseClockTest {
    private static final int MOST = 10_922;

    private final LeaseClock clock = new LeaseClock(() -> 0, 1 << 20);

    private static List<Lease> leases(int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(id -> new Lease(id, 60, id, 0))
                .toList();
    }

    @Test
    void loaded_moreLeasesThanFit_namesTheMemoryForAllOfThem() {
        assertThatThrownBy(() -> clock.loaded(leases(20_000)))
                .hasMessageContainingAll("20000 leases", "1098 MiB of memory", "-Xmx10m");
        assertThat(clock.leases()).isEqualTo(MOST);
    }

    @Test
    void begins_inAFullHeap_stopsTheMemberOnlyForANewLease() {
        clock.loaded(leases(MOST));
        clock.begins(new Lease(1, 60, 1, 1));

        assertThatThrownBy(() -> clock.begins(new Lease(-1, 60, 0, 0))).isInstanceOf(HeapTooSmallException.class);
    }
}
