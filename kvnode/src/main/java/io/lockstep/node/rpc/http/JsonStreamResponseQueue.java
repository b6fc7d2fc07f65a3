package io.lockstep.node.rpc.http;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.http.json.ExtensionFieldFilter;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.http.page.GatewayErrors;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Queues the answers of one stream over HTTP/1, and prints them as JSON in one read-pool task at a time. Printing is
 * too expensive for the event loops and the watch thread. The queue stays short as long as senders check
 * {@link #isReady}.
 */
final class JsonStreamResponseQueue<R extends Message> implements StreamCall.Outlet<R> {
    private final ChannelHandlerContext ctx;
    private final Channel channel;
    private final StreamFraming wire;
    private final Executor pool;
    private final Runnable ready;
    private final Runnable answered;
    private final HttpMemoryLimiter.Share memory;

    /** The stream is not ready while this many bytes wait to be printed. */
    private final int maxWaitingBytes;

    /** The answers to print. Also the lock for itself and the next four fields. */
    private final Queue<R> waiting = new ArrayDeque<>();

    private long waitingBytes;

    private boolean printing;
    private boolean wasFull;
    private @Nullable Status end;

    /** Whether {@link ExtensionFieldFilter} is applied. The event loop writes it, and the printing task reads it. */
    private volatile boolean strict;

    /** Whether the response head has been written. Used only by the printing task. */
    private boolean begun;

    /**
     * @param maxWaitingBytes the limit of the queue; the last answer may exceed it
     * @param ready runs on the event loop when the queue has space again
     * @param answered runs on the event loop once the last byte has been written to the connection
     */
    JsonStreamResponseQueue(
            ChannelHandlerContext ctx,
            StreamFraming wire,
            Executor pool,
            HttpMemoryLimiter.Share memory,
            int maxWaitingBytes,
            Runnable ready,
            Runnable answered) {
        this.ctx = ctx;
        this.channel = ctx.channel();
        this.wire = wire;
        this.pool = pool;
        this.memory = memory;
        this.maxWaitingBytes = maxWaitingBytes;
        this.ready = ready;
        this.answered = answered;
    }

    boolean isStrict() {
        return strict;
    }

    void setStrict(boolean strict) {
        this.strict = strict;
    }

    @Override
    public boolean isReady() {
        synchronized (waiting) {
            boolean isFull = waitingBytes >= maxWaitingBytes;
            wasFull |= isFull;
            return !isFull && channel.isWritable();
        }
    }

    @Override
    public void send(R answer) {
        synchronized (waiting) {
            waiting.add(answer);
            waitingBytes += answer.getSerializedSize();
            startPrinting();
        }
    }

    @Override
    public void close(Status status) {
        synchronized (waiting) {
            end = status;
            startPrinting();
        }
    }

    private void startPrinting() {
        if (!printing) {
            printing = true;
            try {
                pool.execute(this::print);
            } catch (RejectedExecutionException full) {
                // The pool is full, but the answers must still be printed.
                ctx.executor().execute(this::print);
            }
        }
    }

    private void print() {
        while (true) {
            R next;
            Status last;
            boolean roomAgain = false;
            synchronized (waiting) {
                next = waiting.poll();
                waitingBytes -= next == null ? 0 : next.getSerializedSize();
                last = next == null ? end : null;
                if (waiting.isEmpty() && wasFull) {
                    wasFull = false;
                    roomAgain = true;
                }
                if (next == null && last == null) {
                    printing = false;
                }
            }
            if (roomAgain) {
                ctx.executor().execute(ready);
            }
            if (last != null) {
                finish(last);
                return;
            }
            if (next == null) {
                return;
            }
            begin(HttpResponseStatus.OK, true);
            write("{\"result\":" + GatewayJson.print(strict ? ExtensionFieldFilter.without(next) : next) + "}");
        }
    }

    private void finish(Status last) {
        if (last.isOk()) {
            begin(HttpResponseStatus.OK, false);
        } else {
            begin(GatewayErrors.httpStatus(last.getCode()), true);
            write(GatewayErrors.line(last));
        }
        ctx.writeAndFlush(wire.end());
        ctx.executor().execute(answered);
    }

    private void write(String json) {
        ByteBufHolder line = wire.line(ctx, json);
        int bytes = line.content().readableBytes();
        memory.hold(bytes);
        ctx.writeAndFlush(line).addListener(sent -> memory.release(bytes));
    }

    private void begin(HttpResponseStatus status, boolean hasLines) {
        if (!begun) {
            begun = true;
            wire.begin(ctx, status, hasLines);
        }
    }
}
