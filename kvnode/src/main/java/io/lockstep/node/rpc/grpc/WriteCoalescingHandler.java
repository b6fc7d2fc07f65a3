package io.lockstep.node.rpc.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Copies the small writes of a connection into one buffer, which it passes on at the next flush. HTTP/2 writes one
 * response as four or more buffers of a few bytes. Queueing each of them, and having the kernel collect them, costs more
 * than the copy.
 *
 * <p>Writes keep their order, and a write completes when its bytes have reached the socket. Runs on the connection's
 * event loop.
 */
final class WriteCoalescingHandler extends ChannelOutboundHandlerAdapter {
    /** Larger writes are passed on without a copy. */
    static final int MAX_COPIED_BYTES = 512;

    /** The most bytes that are held back. They do not count towards the connection's limit for writability. */
    static final int BUFFER_BYTES = 2048;

    private @Nullable ByteBuf gathered;
    private List<ChannelPromise> promises = new ArrayList<>();

    /** Written only by the event loop, and read by the thread that looks for stalled clients. */
    private final AtomicLong largeBytes = new AtomicLong();

    /** Returns the size of all writes that were too large to copy, so without pings and other control frames. */
    long largeBytes() {
        return largeBytes.get();
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes) || bytes.readableBytes() > MAX_COPIED_BYTES) {
            passOn(ctx);
            largeBytes.lazySet(largeBytes.get() + (message instanceof ByteBuf large ? large.readableBytes() : 0));
            ctx.write(message, promise);
            return;
        }
        try {
            withSpaceFor(bytes.readableBytes(), ctx).writeBytes(bytes);
        } finally {
            bytes.release();
        }
        if (!promise.isVoid()) {
            promises.add(promise);
        }
    }

    private ByteBuf withSpaceFor(int bytes, ChannelHandlerContext ctx) {
        while (gathered != null && gathered.writableBytes() < bytes) {
            passOn(ctx);
        }
        if (gathered == null) {
            gathered = ctx.alloc().ioBuffer(BUFFER_BYTES, BUFFER_BYTES);
        }
        return gathered;
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        passOn(ctx);
        ctx.flush();
    }

    /**
     * Writes what is buffered. Netty also removes all handlers when a connection closes. The write then fails, which
     * releases the buffer.
     */
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        passOn(ctx);
    }

    /** Writes the coalesced buffer. Resets the fields first, because the write may call back into this handler. */
    private void passOn(ChannelHandlerContext ctx) {
        ByteBuf buffer = gathered;
        if (buffer == null) {
            return;
        }
        List<ChannelPromise> waiting = promises;
        gathered = null;
        promises = new ArrayList<>();
        ctx.write(buffer).addListener(written -> complete(waiting, written));
    }

    private static void complete(List<ChannelPromise> waiting, Future<?> written) {
        Throwable failure = written.cause();
        for (ChannelPromise promise : waiting) {
            if (failure == null) {
                promise.trySuccess();
            } else {
                promise.tryFailure(failure);
            }
        }
    }
}
