package io.lockstep.bench.micro;

import io.lockstep.node.state.mvcc.ReadView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the cost of compacting one revision, including its removal from disk. */
@State(Scope.Thread)
public class CompactionBenchmark {
    private static final int KEYS = 10_000;
    private static final int REVISIONS = 1_000;

    @SuppressWarnings("NullAway.Init") // set by open
    private DiskStateFixture state;

    @SuppressWarnings("NullAway.Init") // set by nextHistory
    private ByteBuffer entry;

    @Setup
    public void open() throws IOException {
        state = new DiskStateFixture(KEYS);
    }

    @Setup(Level.Invocation)
    public void nextHistory() {
        state.apply(state.puts(REVISIONS, KEYS));
        ReadView view = state.view();
        entry = SampleLogEntries.of(List.of(SampleLogEntries.compaction(view.revision())));
        view.close();
    }

    @Benchmark
    @OperationsPerInvocation(REVISIONS)
    public void forgetRevision() {
        state.apply(entry);
    }

    @TearDown
    public void close() throws IOException {
        state.close();
    }
}
