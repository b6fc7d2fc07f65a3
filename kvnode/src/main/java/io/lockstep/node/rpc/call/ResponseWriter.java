package io.lockstep.node.rpc.call;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.serve.watch.EncodedEvents;
import io.lockstep.node.serve.watch.ResponseBacklog;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the responses of a stream, or the one in a file, as fast as the client reads. It queues responses without copying
 * the events that they share with other streams, and pulls one batch at a time through the exchange's {@link Pieces}. So
 * a stalled client holds only one piece of network memory. The queue stays short as long as senders check {@link #isReady}.
 *
 * <p>Any thread may send. The pieces are written on the call's event loop.
 */
final class ResponseWriter implements StreamCall.Outlet<Message>, ResponseBacklog {
    /** The most shared bytes for one stream. The watch thread limits those of all streams. */
    private static final int MAX_SHARED_BYTES = 256 << 10;

    private static final int RESPONSE_OVERHEAD_BYTES = 96;

    private final Call call;
    private final Exchange exchange;
    private final Exchange.@Nullable LocalReader local;
    private final StreamBuffers buffers;

    /** The limit of the queue without its shared events; the last response may exceed it. */
    private final int maxOwnBytes;

    /** Runs while the queue is full, or the end waits behind responses. */
    private final SlowClients.Wait unread;

    /** Guarded by this, as are the fields below: senders add, and the event loop removes. */
    private final List<ResponseRun> waiting = new ArrayList<>();

    private Load queued = Load.NONE;
    private Load writing = Load.NONE;
    private long sentPieces;

    /** Whether the event loop will look at the queue again, or has finished the stream. */
    private boolean isScheduled;

    private boolean wasFull;
    private boolean isStopped;
    private @Nullable Status end;

    private record Load(int responses, long ownBytes, long sharedBytes) {
        static final Load NONE = new Load(0, 0, 0);

        Load plus(int moreResponses, long moreOwnBytes, long moreSharedBytes) {
            return new Load(responses + moreResponses, ownBytes + moreOwnBytes, sharedBytes + moreSharedBytes);
        }
    }

    ResponseWriter(Call call, Exchange exchange, Calls port, ClientId client) {
        this.call = call;
        this.exchange = exchange;
        this.local = exchange.localReader();
        this.buffers = port.buffers;
        this.maxOwnBytes = port.openStreams.bytesForAnother();
        this.unread = port.slowClients.newWait(
                SlowClients.Kind.STREAM, client, this::progress, _ -> call.later(call::onUnread));
    }

    @Override
    public synchronized boolean isReady() {
        boolean hasSpace = local == null
                ? queued.ownBytes < maxOwnBytes && queued.sharedBytes < MAX_SHARED_BYTES
                : local.isAsking();
        if (!hasSpace && !wasFull && !isStopped && end == null) {
            wasFull = true;
            unread.begin();
        }
        return hasSpace && !isStopped;
    }

    @Override
    public synchronized void send(Message head, List<EncodedEvents> events) {
        if (isStopped) {
            return;
        }
        ResponseRun run = ResponseRun.of(head, events);
        call.metrics().sent(run.maxBytes(0));
        if (local == null) {
            waiting.add(run);
            queued = queued.plus(1, RESPONSE_OVERHEAD_BYTES + head.getSerializedSize(), run.sharedBytes());
            schedule();
        } else {
            local.send(head);
            sentPieces++;
        }
        isReady(); // begins the wait for the client, if this response has filled the queue
    }

    /** Sends the only response of a unary call, and then ends the call. Its memory has the timeout. */
    synchronized void sendOnly(Pieces file) {
        end = Status.OK;
        isScheduled = true;
        later(() -> write(file));
    }

    @Override
    public synchronized void close(Status status) {
        call.metrics().ended(status);
        end = status;
        if (!isStopped && queued.responses > 0) {
            unread.begin();
        }
        schedule();
    }

    private void schedule() {
        if (!isScheduled) {
            isScheduled = true;
            later(this::next);
        }
    }

    private void next() {
        List<ResponseRun> batch;
        Status status;
        synchronized (this) {
            // Not a swap: a dropped list in the old generation would keep its responses until a full collection.
            batch = List.copyOf(waiting);
            waiting.clear();
            writing = queued;
            status = end;
        }
        if (!batch.isEmpty()) {
            write(exchange.pieces(batch));
        } else if (status != null) {
            unread.end();
            call.end(status);
        }
    }

    private void write(Pieces pieces) {
        int bytes = buffers.acquire(pieces.wantedBytes());
        Future<?> step;
        try {
            step = pieces.write(bytes);
        } catch (RuntimeException | OutOfMemoryError e) {
            buffers.release(bytes);
            throw e;
        }
        step.addListener(done -> {
            buffers.release(bytes);
            if (done.isSuccess()) {
                onWritten(pieces);
            } else {
                discard();
            }
        });
    }

    /** Continues in a task of its own, because the connection is in the middle of a write. */
    private synchronized void onWritten(Pieces pieces) {
        if (isStopped) {
            return;
        }
        sentPieces++;
        if (pieces.hasMore()) {
            later(() -> write(pieces));
            return;
        }
        queued = queued.plus(-writing.responses, -writing.ownBytes, -writing.sharedBytes);
        isScheduled = false;
        if (!waiting.isEmpty() || end != null) {
            schedule();
        }
        resumeIfReady();
    }

    synchronized void resumeIfReady() {
        if (wasFull && isReady() && end == null) {
            wasFull = false;
            unread.end();
            later(call::onReady);
        }
    }

    /** If the step fails, the call is cut off, since its client would otherwise wait for ever. */
    private void later(Runnable step) {
        call.later(() -> {
            try {
                if (!isStopped()) {
                    step.run();
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                discard();
                throw e;
            }
        });
    }

    private synchronized boolean isStopped() {
        return isStopped;
    }

    /** Drops the responses, and sends nothing more. */
    synchronized void stop() {
        isStopped = true;
        waiting.clear();
        queued = Load.NONE;
        unread.end();
    }

    @Override
    public @Nullable ResponseBacklog backlog() {
        return local == null ? this : null;
    }

    @Override
    public synchronized int size() {
        return queued.responses;
    }

    @Override
    public synchronized long progress() {
        return sentPieces;
    }

    @Override
    public boolean isJson() {
        return exchange.encoding() == Exchange.Encoding.JSON;
    }

    @Override
    public void discard() {
        stop();
        call.abort(false);
    }
}
