package io.lockstep.node.serve.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.state.apply.StateSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeadSpaceReclaimerTest {
    private final List<CompletableFuture<?>> rewrites = new ArrayList<>();
    private final DeadSpaceReclaimer space = new DeadSpaceReclaimer(1000, () -> {
        rewrites.add(0, new CompletableFuture<>());
        return rewrites.get(0);
    });

    private long counted(long total, long removed, long spare) {
        return space.counted(() -> new StateSizes(total, 0, total, removed, 0), spare);
    }

    @Test
    void growth_ofLiveData_countsInFullAndCausesFewRewrites() {
        for (int total = 0; total < 1100; total++) {
            assertThat(counted(total, 0, 5000)).isEqualTo(total);
            rewrites.forEach(rewrite -> rewrite.complete(null));
        }
        assertThat(rewrites).hasSize(4);
    }

    @Test
    void compactedHistory_duringARewrite_isLeftOutUpToAQuarter() {
        assertThat(counted(1050, 100, 5000)).isEqualTo(950);
        assertThat(counted(1300, 900, 5000)).isEqualTo(1050);
        assertThat(rewrites).hasSize(1);
    }

    @Test
    void memtables_farAboveTheQuota_areFlushedAndDoNotCount() {
        assertThat(space.counted(() -> new StateSizes(750, 3000, 750, 0, 0), 5000))
                .isEqualTo(750);
        assertThat(rewrites).hasSize(1);
    }

    @Test
    void rewrite_thatMayFillTheDisk_waitsForTheQuota() {
        counted(990, 500, 900);
        assertThat(rewrites).isEmpty();
        counted(1000, 500, 900);
        assertThat(rewrites).hasSize(1);
    }
}
