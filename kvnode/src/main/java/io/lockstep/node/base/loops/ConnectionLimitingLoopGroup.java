package io.lockstep.node.base.loops;

import io.lockstep.node.base.admission.ClientId;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutorGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The worker group of a listening port. It closes connections beyond the limits before any handler runs. A host that leaks
 * connections must leave some for the others, but only a few, because a whole crowd may be behind one proxy.
 */
final class ConnectionLimitingLoopGroup extends AbstractEventExecutorGroup implements EventLoopGroup {
    /** A host leaves one connection free for this many that it has. */
    private static final int HOST_HEADROOM = 32;

    /** Updated by the loop that accepts, and by those that close. */
    private final Map<String, Integer> openByHost = new ConcurrentHashMap<>();

    private final EventLoopGroup loops;
    private final FileDescriptorLimit files;
    private final ConnectionMemoryLimit memory;
    private final Consumer<Channel> onAdmitted;

    ConnectionLimitingLoopGroup(
            EventLoopGroup loops,
            FileDescriptorLimit files,
            ConnectionMemoryLimit memory,
            Consumer<Channel> onAdmitted) {
        this.onAdmitted = onAdmitted;
        this.loops = loops;
        this.files = files;
        this.memory = memory;
    }

    @Override
    public ChannelFuture register(Channel accepted) {
        long nowNanos = System.nanoTime();
        String host = ClientId.hostOf(accepted.remoteAddress());
        int headroom = openByHost.getOrDefault(host, 0) / HOST_HEADROOM;
        if (files.admit(headroom, nowNanos) && memory.admit(headroom, nowNanos)) {
            openByHost.merge(host, 1, Integer::sum);
            onAdmitted.accept(accepted);
            ChannelFuture registered = loops.register(accepted);
            accepted.closeFuture().addListener(closed -> {
                openByHost.computeIfPresent(host, (same, open) -> open == 1 ? null : open - 1);
                memory.release();
            });
            return registered;
        }
        accepted.unsafe().closeForcibly();
        return new DefaultChannelPromise(accepted, GlobalEventExecutor.INSTANCE).setSuccess();
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        return loops.register(promise);
    }

    @Override
    @SuppressWarnings("deprecation") // netty still requires this method
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return loops.register(channel, promise);
    }

    @Override
    public EventLoop next() {
        return loops.next();
    }

    @Override
    public Iterator<EventExecutor> iterator() {
        return loops.iterator();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        return loops.shutdownGracefully(quietPeriod, timeout, unit);
    }

    @Override
    @SuppressWarnings("deprecation") // netty still requires this method
    public void shutdown() {
        loops.shutdown();
    }

    @Override
    public Future<?> terminationFuture() {
        return loops.terminationFuture();
    }

    @Override
    public boolean isShuttingDown() {
        return loops.isShuttingDown();
    }

    @Override
    public boolean isShutdown() {
        return loops.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return loops.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return loops.awaitTermination(timeout, unit);
    }
}
