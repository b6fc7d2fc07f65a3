package io.lockstep.node.rpc.http.json;

import io.lockstep.node.rpc.intake.UnreadResponseReaper;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a long answer to an HTTP/1 connection. The read pool prints each piece once the previous one has been sent.
 */
public final class ChunkedJsonSender implements UnreadResponseReaper.Unread {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkedJsonSender.class);

    private final ChunkedJsonPrinter json;
    private final Executor pool;
    private final UnreadResponseReaper unread;

    /** The client's connection. Set once, before anything is sent. */
    private @Nullable ChannelHandlerContext connection;

    private Runnable whole = () -> {};

    public ChunkedJsonSender(ChunkedJsonPrinter json, Executor pool, UnreadResponseReaper unread) {
        this.json = json;
        this.pool = pool;
        this.unread = unread;
    }

    /**
     * Starts sending. Must run on the event loop.
     *
     * @param then runs on the event loop after the last piece is written; not at all if the connection closes first
     */
    public void start(ChannelHandlerContext ctx, HttpResponse head, Runnable then) {
        connection = ctx;
        whole = then;
        unread.await(this, json.sizeBytes());
        ctx.writeAndFlush(head).addListener(this::taken);
    }

    private ChannelHandlerContext ctx() {
        return Objects.requireNonNull(connection, "nothing was sent");
    }

    private void taken(Future<?> piece) {
        if (!piece.isSuccess()) {
            end();
            return;
        }
        try {
            pool.execute(this::print);
        } catch (RejectedExecutionException full) {
            // The pool is full, but an answer that has started must be finished.
            ctx().executor().execute(this::print);
        }
    }

    private void print() {
        try {
            String next = json.next();
            ctx().executor().execute(() -> write(next));
        } catch (IOException | RuntimeException e) {
            LOG.error("a long answer can't be read back", e);
            ctx().executor().execute(() -> {
                end();
                ctx().close();
            });
        }
    }

    private void write(@Nullable String piece) {
        if (piece == null) {
            end();
            ctx().writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
            whole.run();
        } else {
            ctx().writeAndFlush(new DefaultHttpContent(
                            ByteBufUtil.encodeString(ctx().alloc(), CharBuffer.wrap(piece), StandardCharsets.UTF_8)))
                    .addListener(this::taken);
        }
    }

    private void end() {
        unread.done(this);
        json.close();
    }

    @Override
    public void abort() {
        ctx().close();
    }
}
