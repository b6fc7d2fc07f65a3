package io.lockstep.node.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import io.lockstep.node.state.lease.Lease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LeaseQueueTest {
    /** Half of the times overflow. */
    private static final long BASE_NANOS = Long.MAX_VALUE - 500;

    private final Random random = new Random(1);
    private final LeaseQueue queue = new LeaseQueue();
    private final Map<Long, Long> checks = new HashMap<>();

    @Test
    void randomChanges_whileItGrowsAndShrinks_keepTheOrderOfASortedList() {
        for (int removalPercent : new int[] {10, 50, 100, 100, 20, 90}) {
            for (int step = 0; step < 10_000; step++) {
                change(random.nextLong(-1_000, 1_000), random.nextInt(100) < removalPercent);
            }
            List<Long> expected = checks.keySet().stream()
                    .sorted(Comparator.<Long, Long>comparing(checks::get).thenComparing(id -> id))
                    .toList();
            List<Lease> queued = new ArrayList<>();
            queue.forEachFirst(Integer.MAX_VALUE, slot -> queued.add(queue.lease(slot)));
            assertThat(queued)
                    .isEqualTo(expected.stream().map(LeaseQueueTest::lease).toList());

            long[] ids = Longs.toArray(checks.keySet());
            LeaseOrder.sort(ids, Longs.toArray(checks.values()));
            assertThat(Longs.asList(ids)).isEqualTo(expected);
        }
    }

    private void change(long id, boolean removes) {
        int slot = queue.find(id);
        assertThat(slot == LeaseQueue.ABSENT).isEqualTo(checks.remove(id) == null);
        long check = random.nextInt(1_000);
        if (!removes) {
            checks.put(id, check);
            if (slot == LeaseQueue.ABSENT) {
                queue.add(lease(id), -id, BASE_NANOS + check);
            } else {
                queue.reschedule(slot, BASE_NANOS + check);
            }
        } else if (slot != LeaseQueue.ABSENT) {
            assertThat(queue.begunNanos(slot)).isEqualTo(-id);
            queue.remove(slot);
        }
    }

    private static Lease lease(long id) {
        return new Lease(id, id + 1, id + 2, id + 3);
    }
}
