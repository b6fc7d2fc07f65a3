package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.site.source.SiteMemory;
import io.lockstep.node.state.share.ShareLimits;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PageMemoryTest {
    private static final SiteMemory SMALLEST = new SiteMemory(MemoryPlan.SMALLEST.heapBytes());

    private final PageMemory memory = new PageMemory(SMALLEST, () -> 112);

    @Test
    void allLinks_fitTogether_andAPermitAllowsTheLargestRow() {
        assertThat(2L * 112 * memory.maxPageBytes(false)).isLessThan(SMALLEST.bufferBytes());
        assertThat(memory.maxPageBytes(true)).isGreaterThan(ShareLimits.MAX_ROW_BYTES);
    }

    @Test
    void permit_released_goesToTheLinkThatHasWaitedLongest() {
        assertThat(Stream.of("a", "b", "c").filter(memory::tryAcquire)).containsExactly("a");
        memory.release("a");
        assertThat(Stream.of("a", "c", "b").filter(memory::tryAcquire)).containsExactly("b");
    }
}
