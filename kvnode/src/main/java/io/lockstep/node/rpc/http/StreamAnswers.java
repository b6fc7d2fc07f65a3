package io.lockstep.node.rpc.http;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.http.json.OwnFields;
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
 * The answers of one stream over HTTP/1. They wait in a queue, which whoever sends fills and one task in the read pool at a
 * time prints: printing is too dear for event loops and for the thread that serves all watchers. As long as a sender asks
 * whether it is ready, the queue stays short.
 */
final class StreamAnswers<R extends Message> implements StreamCall.Outlet<R> {
    private final ChannelHandlerContext ctx;
    private final Channel channel;
    private final StreamWire wire;
    private final Executor pool;
    private final Runnable ready;
    private final Runnable answered;
    private final HeldMemory.Share memory;

    /** While more than this waits for the printer, a sender that asks is not to send. */
    private final int maxWaitingBytes;

    /** Guarded by itself, with the four below. */
    private final Queue<R> waiting = new ArrayDeque<>();

    private long waitingBytes;

    private boolean printing;
    private boolean wasFull;
    private @Nullable Status end;

    /** Whether {@link OwnFields} are left out. The event loop writes it, the task that prints reads it. */
    private volatile boolean strict;

    /** Of the task that prints, which runs once at a time. */
    private boolean begun;

    /**
     * @param maxWaitingBytes one answer more may wait
     * @param ready called on the event loop when there is room again
     * @param answered called on the event loop once the last byte was handed to the connection
     */
    StreamAnswers(
            ChannelHandlerContext ctx,
            StreamWire wire,
            Executor pool,
            HeldMemory.Share memory,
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
                // Answers must not be lost over a burst of scans.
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
            write("{\"result\":" + GatewayJson.print(strict ? OwnFields.without(next) : next) + "}");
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
