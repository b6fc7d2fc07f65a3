package io.lockstep.bench.micro;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the cost of applying, writing and publishing one put in a batch of 64, with 100,000 keys in the store. */
@State(Scope.Thread)
public class ApplyBenchmark {
    private static final int KEYS = 100_000;
    private static final int PUTS = 64;

    @SuppressWarnings("NullAway.Init") // set by open
    private DiskStateFixture state;

    @SuppressWarnings("NullAway.Init") // set by nextEntry
    private ByteBuffer entry;

    @Setup
    public void open() throws IOException {
        state = new DiskStateFixture(KEYS);
    }

    @Setup(Level.Invocation)
    public void nextEntry() {
        entry = state.puts(PUTS, KEYS);
    }

    @Benchmark
    @OperationsPerInvocation(PUTS)
    public void put() {
        state.apply(entry);
    }

    @TearDown
    public void close() throws IOException {
        state.close();
    }
}
