package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchRequest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class CacheDetectorTest {
    private final CacheDetector detector = new CacheDetector();

    @Test
    void range_loadedInPagesAndThenWatched_isACache() {
        load(prefix("route").setLimit(500));
        load(prefix("other"));
        watch(prefix("route"));
        watch(prefix("unloaded"));

        assertThat(detector.cachedRange()).contains(prefix("route").build());
    }

    @Test
    void watch_withoutAnEarlierLoad_isNoCache() {
        watch(prefix("event"));
        load(prefix("event"));

        assertThat(detector.cachedRange()).isEmpty();
    }

    @Test
    void readsOfLocksAndQueues_areNoLoads() {
        load(prefix("lock").setLimit(1));
        load(prefix("lock").setCountOnly(true));
        load(prefix("lock").clearRangeEnd());
        watch(prefix("lock"));
        watch(prefix("lock").clearRangeEnd());

        assertThat(detector.cachedRange()).isEmpty();
    }

    @Test
    void loads_beyondTheLimit_replaceTheOldest() {
        IntStream.rangeClosed(0, CacheDetector.MAX_LOADS).forEach(number -> load(prefix("p" + number)));

        watch(prefix("p1"));
        watch(prefix("p0"));

        assertThat(detector.cachedRange()).contains(prefix("p1").build());
    }

    private static RangeRequest.Builder prefix(String name) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(name + "/"))
                .setRangeEnd(ByteString.copyFromUtf8(name + "0"));
    }

    private void load(RangeRequest.Builder range) {
        detector.onRequest(range.build());
    }

    private void watch(RangeRequest.Builder range) {
        detector.onRequest(WatchRequest.newBuilder()
                .setCreateRequest(
                        WatchCreateRequest.newBuilder().setKey(range.getKey()).setRangeEnd(range.getRangeEnd()))
                .build());
    }
}
