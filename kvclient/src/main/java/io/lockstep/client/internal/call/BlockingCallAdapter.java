package io.lockstep.client.internal.call;

import io.lockstep.client.ClientException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Turns an asynchronous call into a blocking call. While it waits, the caller's thread runs the tasks of the call's
 * {@link ResultDelivery}. So the user's codecs and functions run on that thread, and a caller on a callback thread does not
 * wait for its own pool.
 *
 * <p>An interrupt cancels the call, keeps the thread's flag and throws {@link CancellationException}.
 */
public final class BlockingCallAdapter {
    private static final long RELEASE_SECONDS = 5;

    /**
     * Filled by the event loop, emptied by the caller. It holds at most two tasks: the call's current task, and the
     * task that signals the call's end.
     */
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    /** Set by the caller when it stops waiting, read by the event loop. */
    private volatile boolean left;

    private BlockingCallAdapter() {}

    /** Starts the call with a delivery to this thread, and returns its result or throws its failure. */
    public static <A> A call(Function<ResultDelivery, CompletableFuture<A>> start) {
        refuseEventLoop();
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException("interrupted; nothing was sent");
        }
        BlockingCallAdapter caller = new BlockingCallAdapter();
        return caller.runUntil(start.apply(new ResultDelivery(caller::add, caller::add)));
    }

    /** Starts a call whose future completes on the event loop, and returns its result or throws its failure. */
    public static <A> A await(Supplier<CompletableFuture<A>> start) {
        return call(delivery -> start.get());
    }

    /**
     * Waits a few seconds at most for the release of a lock or lease, and ignores a failure: whatever was not released
     * ends with its lease.
     */
    public static void awaitRelease(CompletableFuture<?> done) {
        try {
            done.get(EventLoop.isCurrentThread() ? 0 : RELEASE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException endsWithItsLease) {
            // Ignore the failure: the key or lease is no longer renewed, so it will expire.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Throws if this thread is the event loop, which must never block. */
    public static void refuseEventLoop() {
        if (EventLoop.isCurrentThread()) {
            throw new IllegalStateException("a blocking call on the client's event loop would stop all calls:"
                    + " use keys().async() here, or make the call on another thread");
        }
    }

    private void add(Runnable task) {
        tasks.add(task);
        if (left) {
            drain();
        }
    }

    private void drain() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private <A> A runUntil(CompletableFuture<A> result) {
        result.whenComplete((response, failure) -> add(() -> {}));
        try {
            while (!result.isDone()) {
                tasks.take().run();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            drain(); // a lock may have arrived, and must not be dropped
            if (result.cancel(false)) {
                throw new CancellationException("interrupted; a write may still happen");
            }
        } finally {
            left = true;
            drain();
        }
        return outcome(result);
    }

    /** Waits without regard to interrupts, and returns the result or throws the failure with this thread's stack. */
    public static <A> A outcome(CompletableFuture<A> done) {
        try {
            return done.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof RuntimeException unchecked) {
                throw withCaller(unchecked);
            }
            if (failed.getCause() instanceof Error error) {
                throw error;
            }
            throw failed;
        }
    }

    /**
     * Makes a failure show the caller. Several callers may share one failure, as in a batch, so each gets a copy. An
     * exception of another type can't be copied; if the event loop has made it, it gets the caller as a suppressed one.
     */
    private static RuntimeException withCaller(RuntimeException failure) {
        if (hasFrame(failure, BlockingCallAdapter.class.getName())) {
            return failure; // thrown in a blocking call, such as one that the user's function has made
        }
        if (failure instanceof ClientException known) {
            return known.withCurrentStack();
        }
        if (hasFrame(failure, "io.netty.") && failure.getSuppressed().length == 0) {
            failure.addSuppressed(new Exception("the blocking call was made here"));
        }
        return failure;
    }

    private static boolean hasFrame(Throwable failure, String classPrefix) {
        return Stream.of(failure.getStackTrace())
                .anyMatch(frame -> frame.getClassName().startsWith(classPrefix));
    }
}
