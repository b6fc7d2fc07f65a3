package io.lockstep.bench.crowd;

import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.http2.Sockets;
import io.lockstep.bench.load.LoadFailedException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The event loop and the connections of many clients. The command's thread calls {@link #await}, {@link #run}, {@link #get} and
 * {@link #close}; everything else runs on the loop.
 */
final class Crowd implements AutoCloseable {
    /** Each call has a deadline, so only a mistake of the benchmark takes this long. */
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);

    private final EventLoopGroup loop = Sockets.newEventLoop("bench-crowd");
    /** On the loop, the handshakes of some clients would delay the keep-alives of all others. */
    private final ExecutorService handshakes = Executors.newFixedThreadPool(
            Runtime.getRuntime().availableProcessors(), new DefaultThreadFactory("bench-handshake", true));

    private final Set<Connection> open = new HashSet<>();
    private final @Nullable SslContext tls;
    private boolean closed;

    /** @param tls null for plain text */
    Crowd(@Nullable SslContext tls) {
        this.tls = tls;
    }

    CompletableFuture<Connection> connect(String endpoint) {
        Channel channel;
        try {
            channel = Sockets.newChannel();
        } catch (ChannelException e) {
            return CompletableFuture.failedFuture(
                    new LoadFailedException("the benchmark can't open a socket: raise ulimit -n"));
        }
        loop.register(channel);
        if (tls != null) {
            channel.pipeline().addLast(Sockets.newTlsHandler(tls, channel, handshakes));
        }
        Connection connection = new Connection(channel, endpoint, Connection.Tuning.TYPICAL_CLIENT);
        open.add(connection);
        channel.closeFuture().addListener(ended -> open.remove(connection));
        return connection.connect();
    }

    /** Runs a task later, unless the crowd is closed by then. */
    void after(Duration delay, Runnable task) {
        loop.schedule(
                () -> {
                    if (!closed) {
                        task.run();
                    }
                },
                delay.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    /** Starts this many tasks at once. The result completes when all have ended. */
    static <T> CompletableFuture<List<T>> all(int count, IntFunction<CompletableFuture<T>> task) {
        List<CompletableFuture<T>> started =
                IntStream.range(0, count).mapToObj(task).toList();
        return CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
                .thenApply(
                        ended -> started.stream().map(CompletableFuture::join).toList());
    }

    /**
     * Starts work on the loop, and waits for its result.
     *
     * @throws LoadFailedException if the work fails
     */
    <T> T await(Supplier<CompletableFuture<T>> work) {
        try {
            return CompletableFuture.supplyAsync(work, loop)
                    .thenCompose(result -> result)
                    .get(STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new LoadFailedException(FailureCounts.textOf(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Runs a task on the loop, and waits for it. */
    void run(Runnable task) {
        loop.submit(task).syncUninterruptibly();
    }

    /** Computes a value on the loop. */
    <T> T get(Supplier<T> value) {
        return await(() -> CompletableFuture.completedFuture(value.get()));
    }

    @Override
    public void close() {
        run(() -> {
            closed = true;
            List.copyOf(open).forEach(Connection::close);
        });
        loop.shutdownGracefully(0, STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS).awaitUninterruptibly();
        handshakes.shutdownNow();
    }
}
