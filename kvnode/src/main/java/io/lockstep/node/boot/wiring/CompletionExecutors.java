package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.EventLoops;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the thread that completes a write or a waiting read, because the apply thread and the Raft threads must not
 * run callers' code. A call that came from a client or peer event loop completes on that loop; any other call completes
 * on this class's pool.
 */
final class CompletionExecutors implements AutoCloseable {
    private final int size = Math.max(2, MemoryPlan.ofThisProcess().processors());
    private final ExecutorService threads = Executors.newFixedThreadPool(size, new DaemonThreads("lockstep-answer-"));

    /**
     * Threads for calls that come from no event loop. They get one task per batch or round, so the limit on open calls
     * bounds their queue too.
     */
    private final Executor executor = task -> {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            task.run(); // the node is closing, so complete the remaining calls on the current thread
        }
    };

    private final List<Supplier<@Nullable Executor>> ports = new CopyOnWriteArrayList<>();

    /** @param loopHere returns the calling thread's event loop, or null if the thread is not one of that port's */
    void serve(Supplier<@Nullable Executor> loopHere) {
        ports.add(loopHere);
    }

    /** The executor that completes the current thread's calls. Calls from one event loop get equal executors. */
    Executor forCurrentThread() {
        for (Supplier<@Nullable Executor> port : ports) {
            Executor loop = port.get();
            if (loop != null) {
                return new Loop(loop, executor);
            }
        }
        return executor;
    }

    /** The threads that belong to no event loop. */
    Executor pool() {
        return executor;
    }

    /** An event loop, and the executor that runs its tasks once the loop has shut down. */
    private record Loop(Executor loop, Executor successor) implements Executor {
        @Override
        public void execute(Runnable task) {
            try {
                loop.execute(task);
            } catch (RejectedExecutionException e) {
                successor.execute(task);
            }
        }
    }

    /** Blocks every thread of the pool until the latch opens, for tests that pause the node. */
    void hold(CountDownLatch until) {
        for (int i = 0; i < size; i++) {
            EventLoops.hold(threads, until);
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
