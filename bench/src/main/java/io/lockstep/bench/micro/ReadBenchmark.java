package io.lockstep.bench.micro;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.state.mvcc.RangeResult;
import io.lockstep.node.state.mvcc.ReadView;
import java.io.IOException;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures reads from a view with 100,000 keys. */
@State(Scope.Thread)
public class ReadBenchmark {
    private static final int KEYS = 100_000;
    private static final ByteString TO_THE_END = ByteString.copyFrom(new byte[1]);

    private final SplittableRandom random = new SplittableRandom(2);

    @SuppressWarnings("NullAway.Init") // set by open
    private DiskStateFixture state;

    @SuppressWarnings("NullAway.Init") // set by open
    private ReadView view;

    @Setup
    public void open() throws IOException {
        state = new DiskStateFixture(KEYS);
        view = state.view();
    }

    private RangeRequest.Builder fromAnyKey() {
        return RangeRequest.newBuilder().setKey(SampleLogEntries.key(random.nextInt(KEYS)));
    }

    @Benchmark
    public RangeResult point() {
        return view.range(fromAnyKey().build());
    }

    @Benchmark
    public RangeResult pointInThePast() {
        return view.range(fromAnyKey().setRevision(view.revision() - 1).build());
    }

    @Benchmark
    public RangeResult hundredKeys() {
        return view.range(fromAnyKey().setRangeEnd(TO_THE_END).setLimit(100).build());
    }

    @TearDown
    public void close() throws IOException {
        view.close();
        state.close();
    }
}
