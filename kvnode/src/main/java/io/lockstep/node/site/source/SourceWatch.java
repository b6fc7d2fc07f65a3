package io.lockstep.node.site.source;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchProgressRequest;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * One watch at the source, on its own stream. The first response is delivered automatically, each further one after
 * {@link #next}.
 */
public final class SourceWatch implements AutoCloseable {
    private final Listener listener;
    private final Runnable leave;
    private final LongAdder receivedBytes = new LongAdder();
    /** Guarded by this: callers and event loops use it. */
    private @Nullable ClientCall<WatchRequest, WatchResponse> call;

    private boolean ended;

    /** Called on the connection's event loop, one call after the other. Must not block. */
    public interface Listener {
        void onResponse(SourceWatch watch, WatchResponse response);

        /**
         * Reports that the stream has ended. This is the last callback; it is skipped if this node closed the watch.
         */
        void onEnd(Status status);
    }

    /** @param leave directs later calls away from the watched member */
    public SourceWatch(Listener listener, Runnable leave) {
        this.listener = listener;
        this.leave = leave;
    }

    /** Opens the stream, unless the watch has already been closed. */
    synchronized void begin(Channel channel, CallOptions options, WatchCreateRequest what) {
        if (ended) {
            return;
        }
        ClientCall<WatchRequest, WatchResponse> begun = channel.newCall(
                WatchGrpc.getWatchMethod(), options.withStreamTracerFactory(new ReceivedBytesCounter(receivedBytes)));
        begun.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(WatchResponse response) {
                        listener.onResponse(SourceWatch.this, response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end(status);
                    }
                },
                new Metadata());
        begun.sendMessage(WatchRequest.newBuilder().setCreateRequest(what).build());
        begun.request(1);
        call = begun;
    }

    void end(Status status) {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
        }
        listener.onEnd(status);
    }

    /** Asks for one more response. */
    public synchronized void next() {
        if (call != null && !ended) {
            call.request(1);
        }
    }

    /** Requests a progress notification: a response without events that says how far the watch has got. */
    public synchronized void askProgress() {
        if (call != null && !ended) {
            call.sendMessage(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    /** Returns the bytes received on this stream. The count also grows while a large response is still arriving. */
    public long receivedBytes() {
        return receivedBytes.sum();
    }

    /** Closes the watch, and directs later calls to another member of the source. */
    public void leave() {
        close();
        leave.run();
    }

    @Override
    public synchronized void close() {
        if (!ended) {
            ended = true;
            if (call != null) {
                call.cancel("no longer needed", null);
            }
        }
    }
}
