package io.lockstep.node.rpc.http.json;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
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
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a long answer to an HTTP/1 connection. The read pool prints each piece once the previous one has been sent.
 */
public final class ChunkedJsonSender {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkedJsonSender.class);

    private final ChunkedJsonPrinter json;
    private final Executor pool;

    /** The client's connection. Set once, before anything is sent. */
    private @Nullable ChannelHandlerContext connection;

    private Function<Object, ChannelFuture> send = part -> ctx().writeAndFlush(part);
    private Consumer<Boolean> ended = whole -> {};

    public ChunkedJsonSender(ChunkedJsonPrinter json, Executor pool) {
        this.json = json;
        this.pool = pool;
    }

    public long sizeBytes() {
        return json.sizeBytes();
    }

    /**
     * Starts sending. Must run on the event loop.
     *
     * @param then runs on the event loop at the end, and learns whether the whole answer was written
     */
    public void start(
            ChannelHandlerContext ctx,
            Function<Object, ChannelFuture> writer,
            HttpResponse head,
            Consumer<Boolean> then) {
        connection = ctx;
        ended = then;
        send = writer;
        send.apply(head).addListener(this::taken);
    }

    private ChannelHandlerContext ctx() {
        return Objects.requireNonNull(connection, "nothing was sent");
    }

    private void taken(Future<?> piece) {
        if (!piece.isSuccess()) {
            end(false);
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
                end(false);
                ctx().close();
            });
        }
    }

    private void write(@Nullable String piece) {
        if (piece == null) {
            ctx().writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
            end(true);
        } else {
            send.apply(new DefaultHttpContent(
                            ByteBufUtil.encodeString(ctx().alloc(), CharBuffer.wrap(piece), StandardCharsets.UTF_8)))
                    .addListener(this::taken);
        }
    }

    private void end(boolean whole) {
        json.close();
        ended.accept(whole);
    }
}
