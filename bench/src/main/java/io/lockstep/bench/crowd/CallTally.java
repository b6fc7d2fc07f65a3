package io.lockstep.bench.crowd;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;

/** The latencies of the tasks that succeeded, and the errors of the others. It belongs to one crowd's loop. */
final class CallTally {
    private final Histogram micros = new Histogram(3);
    private final FailureCounts failures = new FailureCounts();

    /** Counts a task when it ends. The result says whether it succeeded, and never fails. */
    CompletableFuture<Boolean> count(long dueNanos, CompletableFuture<?> task) {
        return task.handle((value, failure) -> {
            if (failure == null) {
                micros.recordValue(Math.max(0, System.nanoTime() - dueNanos) / 1_000);
            } else {
                failures.add(failure);
            }
            return failure == null;
        });
    }

    /** Starts this many tasks at once, and counts them. */
    CompletableFuture<List<Boolean>> countAll(int count, IntFunction<CompletableFuture<?>> task) {
        long beginNanos = System.nanoTime();
        return Crowd.all(count, number -> count(beginNanos, task.apply(number)));
    }

    CrowdResult.Calls calls() {
        return new CrowdResult.Calls(
                micros.getTotalCount(), failures.total(), micros.getValueAtPercentile(99) / 1e3, failures.lines());
    }
}
