package io.lockstep.bench.micro;

import io.lockstep.node.serve.read.ReadGate;
import io.lockstep.node.serve.read.ReadLimits;
import io.lockstep.node.serve.read.ReadPosition;
import io.lockstep.node.serve.read.StalenessBound;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Measures the read gate's cost for one linearizable read, when 64 reads share a round that is answered at once. */
@State(Scope.Thread)
public class ReadGateBenchmark {
    private static final int READS = 64;
    private static final double MAX_DRIFT = 0.01;

    private final Deque<CompletableFuture<ReadPosition>> asked = new ArrayDeque<>();
    private final ReadGate gate = new ReadGate(
            new ReadGate.Questions(
                    () -> {
                        CompletableFuture<ReadPosition> response = new CompletableFuture<>();
                        asked.add(response);
                        return response;
                    },
                    CompletableFuture::new),
            () -> Runnable::run,
            ReadLimits.of(Duration.ofSeconds(1)),
            new StalenessBound(MAX_DRIFT));

    @Benchmark
    @OperationsPerInvocation(READS)
    public List<CompletableFuture<Long>> await() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        List<CompletableFuture<Long>> reads = new ArrayList<>(READS);
        for (int i = 0; i < READS; i++) {
            reads.add(gate.await(deadline));
        }
        while (!asked.isEmpty()) {
            asked.remove().complete(new ReadPosition(0, 0));
        }
        return reads;
    }
}
