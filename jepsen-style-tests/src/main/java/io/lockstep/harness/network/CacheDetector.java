package io.lockstep.harness.network;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchRequest;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a cache by a client's requests: the client loads a range of keys, and later watches the same range. A
 * count and a read of only the first key load nothing; locks and queues make those. Not thread safe.
 */
final class CacheDetector {
    /** Beyond this many loaded ranges, the oldest is forgotten. */
    static final int MAX_LOADS = 64;

    private final Set<RangeRequest> loads = new LinkedHashSet<>();
    private @Nullable RangeRequest cached;

    void onRequest(Message request) {
        if (request instanceof RangeRequest read && isLoad(read)) {
            loads.add(range(read.getKey(), read.getRangeEnd()));
            if (loads.size() > MAX_LOADS) {
                loads.remove(loads.iterator().next());
            }
        } else if (request instanceof WatchRequest watch) {
            WatchCreateRequest creation = watch.getCreateRequest();
            RangeRequest range = range(creation.getKey(), creation.getRangeEnd());
            if (loads.contains(range)) {
                cached = range;
            }
        }
    }

    private static boolean isLoad(RangeRequest read) {
        return !read.getRangeEnd().isEmpty() && !read.getCountOnly() && read.getLimit() != 1;
    }

    private static RangeRequest range(ByteString key, ByteString end) {
        return RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build();
    }

    /** Returns a plain read of the keys in the client's latest cache, if it has one. */
    Optional<RangeRequest> cachedRange() {
        return Optional.ofNullable(cached);
    }
}
