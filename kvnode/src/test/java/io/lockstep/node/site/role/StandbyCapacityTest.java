package io.lockstep.node.site.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.admission.ResidentTable;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StandbyCapacityTest {
    /** The leader is large, and another member has the smallest size. */
    static StandbyCapacity withLeases(int leases) {
        return new StandbyCapacity(
                () -> leases,
                () -> new MemberHeaps(
                        new MemberHeaps.Heap("large", 4L << 30, 8L << 30, true),
                        List.of(new MemberHeaps.Heap("small", MemoryPlan.SMALLEST.heapBytes(), 8L << 30, true))));
    }

    @Test
    void leases_ofADefaultSource_fit_butNotManyMore() {
        StandbyCapacity capacity = withLeases((int) ResidentTable.LEASES.capacity(MemoryPlan.FULL.heapBytes()));
        assertThat(capacity.objectionToLeases(2_000)).isEmpty();
        assertThat(capacity.objectionToLeases(100_000).orElseThrow()).contains("983040", "member small", "-Xmx384m");
    }

    @Test
    void users_beyondTheSmallestMember_mayOnlyShrink() {
        StandbyCapacity capacity = withLeases(0);
        assertThat(capacity.objectionToUsers(0, 12 << 20)).isEmpty();
        assertThat(capacity.objectionToUsers(0, 30 << 20).orElseThrow()).contains("30 MiB", "member small");
        assertThat(capacity.objectionToUsers(31 << 20, 30 << 20)).isEmpty();
    }
}
