package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.util.concurrent.Future;
import io.prometheus.metrics.core.metrics.Counter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends a connection that lets its time run out: between requests, or within one (a client that sends a byte a second
 * is not idle, hence a limit on the whole request). While a request is being answered, its call's deadline counts. Also ends
 * it when others need the memory that it holds.
 */
final class HttpTimer extends ChannelInboundHandlerAdapter {
    /** For the last words to a client that is too slow. */
    private static final Duration LAST_WORDS = Duration.ofSeconds(2);

    private enum State {
        IDLE,
        RECEIVING,
        ANSWERING
    }

    private final HttpLimits limits;
    private final HeldMemory memory;

    /** Connections ended before their clients wanted, by reason. */
    private final Counter ended;

    private State state = State.IDLE;
    private @Nullable Future<?> timeout;
    private HeldMemory.@Nullable Share share;

    /** Of the request that is not whole yet. */
    private long receivedBytes;

    private Runnable tellLate = () -> {};

    HttpTimer(HttpLimits limits, HeldMemory memory, Counter ended) {
        this.limits = limits;
        this.memory = memory;
        this.ended = ended;
    }

    /** What tells the client that its request took too long. */
    void whenLate(Runnable tell) {
        tellLate = tell;
    }

    /** What this connection holds; it is in a pipeline. */
    HeldMemory.Share share() {
        if (share == null) {
            throw new IllegalStateException("the connection has not begun");
        }
        return share;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        share = memory.open(() -> ctx.executor().execute(() -> end(ctx, "memory")));
        idle(ctx);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        stop();
        share().close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (state != State.ANSWERING) {
            // A stream of HTTP/2 brings the parts of a request in place of bytes.
            Object content = message instanceof HttpContent part ? part.content() : message;
            receiving(ctx, content instanceof ByteBuf bytes ? bytes.readableBytes() : 0);
        }
        ctx.fireChannelRead(message);
    }

    /** A request has begun, or still is not whole. */
    void receiving(ChannelHandlerContext ctx, long moreBytes) {
        if (state != State.RECEIVING) {
            state = State.RECEIVING;
            start(ctx, limits.requestTimeout(), "slow request");
        }
        receivedBytes += moreBytes;
        share().hold(moreBytes);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stop();
        ctx.fireChannelInactive();
    }

    /** A whole request is in. */
    void answering() {
        state = State.ANSWERING;
        stop();
    }

    /** The last answer is out. */
    void idle(ChannelHandlerContext ctx) {
        state = State.IDLE;
        start(ctx, limits.idleTimeout(), "");
    }

    private void start(ChannelHandlerContext ctx, Duration limit, String reason) {
        stop();
        timeout = ctx.executor().schedule(() -> end(ctx, reason), limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void stop() {
        if (timeout != null) {
            timeout.cancel(false);
        }
        if (receivedBytes > 0) {
            share().release(receivedBytes);
            receivedBytes = 0;
        }
    }

    /** @param reason empty: the client wanted nothing, unless it has not taken its last answer */
    private void end(ChannelHandlerContext ctx, String reason) {
        boolean isUnread = !ctx.channel().isWritable();
        if (isUnread && reason.isEmpty() && share().hasMovedWithin(limits.idleTimeout())) {
            idle(ctx);
            return;
        }
        if (isUnread || !reason.isEmpty()) {
            ended.labelValues(reason.isEmpty() ? "unread answer" : reason).inc();
        }
        if (state == State.RECEIVING && !isUnread) {
            tellLate.run();
            ctx.executor().schedule(() -> ctx.close(), LAST_WORDS.toMillis(), TimeUnit.MILLISECONDS);
        } else {
            ctx.close();
        }
    }
}
