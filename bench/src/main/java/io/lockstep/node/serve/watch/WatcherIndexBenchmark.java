package io.lockstep.node.serve.watch;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import java.util.Locale;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/** Measures finding the watchers of one event among 10,000 watchers of single keys and 1,000 of ranges. */
@State(Scope.Thread)
public class WatcherIndexBenchmark {
    private static final int KEYS = 10_000;
    private static final int RANGES = 1_000;
    private static final WatchResponseSink NOWHERE = new WatchResponseSink() {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(io.lockstep.api.WatchResponse.Builder response, long revision) {}

        @Override
        public void fail(Throwable failure) {}
    };

    private final SplittableRandom random = new SplittableRandom(1);
    private final WatcherIndex index = new WatcherIndex();

    /** Adds the watchers. */
    @SuppressWarnings("NullAway") // the benchmark never uses the stream's hub
    public WatcherIndexBenchmark() {
        WatchStream stream = new WatchStream(null, NOWHERE);
        for (int number = 0; number < KEYS + RANGES; number++) {
            boolean single = number < KEYS;
            ByteString key = key(single ? number : (number - KEYS) * (KEYS / RANGES));
            ByteString end = single ? ByteString.EMPTY : key((number - KEYS + 1) * (KEYS / RANGES));
            WatchRange range = WatchRange.of(key, end);
            index.add(new Watcher(stream, number, range, WatchCreateRequest.getDefaultInstance(), 1));
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format(Locale.ROOT, "key-%09d", number));
    }

    @Benchmark
    public void match(Blackhole matches) {
        index.forEachOf(key(random.nextInt(KEYS)), matches::consume);
    }
}
