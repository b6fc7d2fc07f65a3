package io.lockstep.node.rpc.http;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.node.rpc.QueuedOutlet;
import io.lockstep.node.rpc.ResponseRun;
import io.lockstep.node.rpc.ResponseRun.Response;
import io.lockstep.node.rpc.StreamBuffers;
import io.lockstep.node.rpc.http.json.ExtensionFieldFilter;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.http.page.GatewayErrors;
import io.lockstep.node.rpc.intake.OpenStreamTracker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Sends the answers of one stream over HTTP as lines of JSON. The read pool prints them, because that is too expensive
 * for the event loops and the watch thread. Shared events are printed once for all streams.
 */
final class JsonStreamResponseQueue<R extends Message> extends QueuedOutlet<R> {
    /** The space after a piece for the end of its line and chunk. */
    private static final int FRAMING_BYTES = 3;

    /** The queue counts a run as one response, so only this many more lines than it has counted are printed at a time. */
    private static final int EXTRA_LINES = 16;

    private final ChannelHandlerContext ctx;
    private final StreamFraming framing;
    private final Executor pool;
    private final HttpTimeoutHandler timeouts;
    private final StreamBuffers buffers;
    private final Runnable ready;
    private final Runnable answered;

    /** The rest of the batch: first these lines, and then the responses that are not printed yet. */
    private final Queue<Line> lines = new ArrayDeque<>();

    private Iterator<Response> unprinted = Collections.emptyIterator();

    /** Whether {@link ExtensionFieldFilter} is applied. The event loop writes it, and the printing task reads it. */
    private volatile boolean strict;

    /** Whether the response head has been written. */
    private boolean begun;

    /**
     * @param text wraps arrays, so it need not be released
     * @param ownBytes its size without the shared events
     */
    private record Line(ByteBuf text, int ownBytes) {}

    /**
     * @param ready runs on the event loop when the queue has space again
     * @param answered runs on the event loop once the last byte has been written to the connection
     */
    JsonStreamResponseQueue(
            ChannelHandlerContext ctx,
            StreamFraming framing,
            Executor pool,
            HttpTimeoutHandler timeouts,
            OpenStreamTracker streams,
            Runnable ready,
            Runnable answered) {
        super(ctx.executor(), streams.bytesForAnother());
        this.ctx = ctx;
        this.framing = framing;
        this.pool = pool;
        this.timeouts = timeouts;
        this.buffers = streams.buffers();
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
    public boolean isJson() {
        return true;
    }

    @Override
    protected void write(List<ResponseRun> batch) {
        unprinted = ResponseRun.responsesOf(batch);
        printNext(batch.size() + EXTRA_LINES);
    }

    private void printNext(int maxLines) {
        List<Response> responses = ImmutableList.copyOf(Iterators.limit(unprinted, maxLines));
        Runnable print = () -> {
            List<Line> printed = responses.stream().map(this::print).toList();
            later(() -> writeLines(printed));
        };
        try {
            pool.execute(() -> runStep(print));
        } catch (RejectedExecutionException full) {
            // The pool is full, but the answers must still be printed.
            print.run();
        }
    }

    private Line print(Response response) {
        String head = "{\"result\":"
                + GatewayJson.print(strict ? ExtensionFieldFilter.without(response.head()) : response.head());
        if (response.events() == null) {
            byte[] whole = utf8(head + "}");
            return new Line(Unpooled.wrappedBuffer(whole), whole.length);
        }
        // The events become the last field of the head, which always has a header.
        byte[] start = utf8(head.substring(0, head.length() - 1) + ",\"events\":[");
        byte[] events = response.events().json(GatewayJson::printEvents);
        return new Line(Unpooled.wrappedBuffer(start, events, utf8("]}}")), start.length);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void writeLines(List<Line> printed) {
        lines.addAll(printed);
        printed.forEach(line -> timeouts.share().hold(line.ownBytes));
        begin(HttpResponseStatus.OK, true);
        writePiece();
    }

    private void writePiece() {
        ByteBuf text = lines.element().text;
        int bytes = buffers.acquire(text.readableBytes());
        writePiece(text, bytes).addListener(done -> written(bytes, done.isSuccess()));
    }

    private ChannelFuture writePiece(ByteBuf text, int bytes) {
        int offset = text.readerIndex();
        ByteBuf piece = ctx.alloc().ioBuffer(bytes + FRAMING_BYTES).writeBytes(text, bytes);
        return framing.write(ctx, piece, offset, text.writerIndex());
    }

    private void written(int bytes, boolean success) {
        buffers.release(bytes);
        if (!success || lines.isEmpty()) {
            discard();
            return;
        }
        pieceWritten(bytes);
        timeouts.share().release(lines.element().text.isReadable() ? 0 : lines.remove().ownBytes);
        if (!lines.isEmpty()) {
            later(this::writePiece);
        } else if (unprinted.hasNext()) {
            printNext(EXTRA_LINES);
        } else {
            unprinted = Collections.emptyIterator();
            batchWritten();
        }
    }

    @Override
    public synchronized void close(Status status) {
        later(() -> {
            if (size() > 0 && ctx.channel().isActive()) {
                timeouts.draining(ctx);
            }
        });
        super.close(status);
    }

    @Override
    protected void finish(Status last) {
        if (last.isOk()) {
            begin(HttpResponseStatus.OK, false);
        } else {
            begin(GatewayErrors.httpStatus(last.getCode()), true);
            byte[] error = utf8(GatewayErrors.line(last));
            writePiece(Unpooled.wrappedBuffer(error), error.length);
        }
        ctx.writeAndFlush(framing.end());
        answered.run();
    }

    @Override
    protected void abort() {
        lines.forEach(line -> timeouts.share().release(line.ownBytes));
        lines.clear();
        unprinted = Collections.emptyIterator();
        ctx.close();
    }

    @Override
    protected void onReady() {
        ready.run();
    }

    private void begin(HttpResponseStatus status, boolean hasLines) {
        if (!begun) {
            begun = true;
            framing.begin(ctx, status, hasLines);
        }
    }
}
