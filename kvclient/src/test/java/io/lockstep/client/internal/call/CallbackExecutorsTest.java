package io.lockstep.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Completions run on the event loop only if the user has asked for that. */
@Timeout(120)
final class CallbackExecutorsTest {
    private final EventLoop eventLoop = EventLoop.start(1, false);
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @AfterEach
    void stop() {
        released.complete(true);
        eventLoop.close();
    }

    /** Hands completions over on the event loop, and then releases the threads that are blocked. */
    private boolean anyRunsOnTheEventLoop(CallbackExecutors callbacks, int count)
            throws InterruptedException, ExecutionException {
        try (callbacks) {
            Executor results = callbacks.delivery().results();
            List<CompletableFuture<Boolean>> where = new ArrayList<>();
            Runnable handOver = () -> {
                for (int i = 0; i < count; i++) {
                    where.add(CompletableFuture.supplyAsync(EventLoop::isCurrentThread, results));
                }
            };
            eventLoop.group().submit(handOver).get();
            released.complete(true);
            return where.stream().anyMatch(CompletableFuture::join);
        }
    }

    @Test
    void completions_allOwnThreadsAreBlocked_waitForThem() throws Exception {
        CallbackExecutors callbacks = new CallbackExecutors(null);
        for (int thread = 0; thread < 4; thread++) {
            callbacks.delivery().results().execute(released::join);
        }

        assertThat(anyRunsOnTheEventLoop(callbacks, 20_000)).isFalse();
    }

    @Test
    void completion_usersExecutorRejectsIt_runsOnAnOwnThread() throws Exception {
        CallbackExecutors callbacks = new CallbackExecutors(task -> {
            throw new RejectedExecutionException();
        });

        assertThat(anyRunsOnTheEventLoop(callbacks, 1)).isFalse();
    }

    @Test
    void completion_usersFullPoolHandsItBack_runsOnAnOwnThread() throws Exception {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>(), new ThreadPoolExecutor.CallerRunsPolicy());
        try {
            pool.execute(released::join);

            assertThat(anyRunsOnTheEventLoop(new CallbackExecutors(pool), 1)).isFalse();
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void completion_afterClose_stillRunsButNotOnTheEventLoop() throws Exception {
        CallbackExecutors callbacks = new CallbackExecutors(null);
        callbacks.close();

        assertThat(anyRunsOnTheEventLoop(callbacks, 1)).isFalse();
    }

    @Test
    void completion_directExecutor_runsOnTheEventLoop() throws Exception {
        assertThat(anyRunsOnTheEventLoop(new CallbackExecutors(Runnable::run), 1))
                .isTrue();
    }
}
