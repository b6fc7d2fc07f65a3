package io.lockstep.node.rpc.port;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.LargeResponseSpooler;
import io.lockstep.node.rpc.ResponseMemory;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMetrics;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.intake.CallAdmissionChecks;
import io.lockstep.node.rpc.intake.OpenCallLimiter;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Passes a request to its method and sends the answer. Accounts for the answer's memory until the client has read it.
 * The call's event loop starts and ends the call; the answer may arrive on any thread.
 */
final class UnaryCall<Q extends Message, R> {
    /** From this size on, the answering thread serialises the answer, so that the event loop stays free. */
    private static final int LARGE_BYTES = 64 << 10;

    private final UnaryRpc<Q, R> rpc;
    private final CallAdmissionChecks admission;
    private final RpcMetrics.ForMethod metrics;
    private final OpenCallLimiter openCalls;
    private final long limitNanos;
    private final Runnable onEnd;
    private final RpcCall call;
    private final UnaryReply<R> reply;

    private final ResponseMemory.Reservation memory;
    private final @Nullable PooledResponse pooled;

    /** Event loop only, as are the next two. */
    private boolean over;

    private @Nullable ChunkedResponseSender chunkedSender;
    private Budget.@Nullable Permit requestMemory;

    UnaryCall(UnaryMethod<Q, R> method, RpcCall call, UnaryReply<R> reply, Runnable onEnd) {
        this.rpc = method.rpc();
        this.admission = method.components().admission();
        this.metrics = method.metrics();
        this.openCalls = method.components().openCalls();
        this.limitNanos = method.components().limitNanos();
        this.onEnd = onEnd;
        this.call = call;
        this.reply = reply;
        this.memory = method.components().memory().open(GrpcReceiver.of(reply, rpc.method()), 1);
        call.setReservation(memory);
        if (rpc.mayAnswerInPieces() && reply instanceof FastPathReply<R> fast) {
            pooled = new PooledResponse(fast.connection()::buffer);
            call.setDirectResponse(pooled);
        } else {
            pooled = null;
        }
    }

    /** Counts the request's bytes while it arrives; null within this process. Must be called while gRPC starts the call. */
    @Nullable
    UnreadRequestLimiter limitArrival() {
        GrpcConnection connection = reply.connection();
        return connection == null ? null : connection.limitUnreadRequests(openCalls.requestMemory(), call);
    }

    /** Ends a call whose request has not arrived. Any thread may call. */
    void timeOut() {
        openCalls.reportSlow(call);
        close(ErrorMapping.of(KvError.TIMEOUT));
    }

    void serve(Q request, Metadata metadata) {
        metrics.received(request);
        if (!call.onArrival(limitNanos)) {
            close(ErrorMapping.deadlineExceeded());
            return;
        }
        try {
            requestMemory = openCalls.holdRequest(call, request);
            admission.check(request, metadata, call);
        } catch (RuntimeException e) {
            close(status(e));
            return;
        }
        rpc.handle(request, call).whenComplete(this::answer);
    }

    /** Cancels the work for a client that has given up. {@link #end} must follow. */
    void cancel() {
        call.cancel();
    }

    /** Releases what the call holds, once its stream is closed. */
    void end() {
        if (over) {
            return;
        }
        over = true;
        onEnd.run();
        if (requestMemory != null) {
            requestMemory.release();
        }
        memory.close();
        if (chunkedSender != null && chunkedSender.cancel()) {
            countCancelled();
        }
    }

    private void answer(@Nullable R response, @Nullable Throwable failure) {
        call.forgetWork();
        GrpcConnection connection = reply.connection();
        SpilledResponse spilledResponse = call.spilledResponse();
        if (spilledResponse != null && connection != null) {
            connection.loop().execute(() -> answerInPieces(connection, spilledResponse));
            return;
        }
        ByteBuf message = pooled == null || failure != null ? null : pooled.take();
        if (call.isCancelled()) {
            ReferenceCountUtil.release(message);
            countCancelled();
            return;
        }
        if (message != null) {
            answerEncoded(message);
            return;
        }
        if (response == null) {
            memory.close();
            close(status(failure == null ? new IllegalStateException("no answer") : failure));
            return;
        }
        int bytes = rpc.sizeBytes(response);
        if (connection != null && rpc.mayAnswerInPieces() && bytes < LARGE_BYTES && !connection.isHere()) {
            // Send the answer from the event loop. From another thread, gRPC would flush the headers, the message and
            // the trailers separately.
            connection.loop().execute(() -> answer(response, bytes));
        } else {
            answer(response, bytes);
        }
    }

    private void answer(R response, int bytes) {
        try {
            memory.sending(call, bytes, bytes);
            metrics.sent(bytes);
            reply.send(response, bytes);
            close(Status.OK);
        } catch (RuntimeException e) {
            close(status(e));
        }
    }

    private void answerEncoded(ByteBuf message) {
        int bytes = message.readableBytes() - GrpcConnection.PREFIX_BYTES;
        memory.sending(call, bytes, bytes);
        metrics.sent(bytes);
        ((FastPathReply<R>) reply).sendEncoded(message);
        close(Status.OK);
    }

    private void answerInPieces(GrpcConnection connection, SpilledResponse response) {
        if (over) {
            response.close();
            countCancelled();
            return;
        }
        memory.sending(call, LargeResponseSpooler.SENDING_BYTES, response.sizeBytes());
        metrics.sent(response.sizeBytes());
        reply.sendHeaders();
        chunkedSender = new ChunkedResponseSender(connection, reply.stream(), response, this::close);
        // Start in a later task: gRPC writes the headers in a task of its own, which must run first.
        connection.loop().execute(chunkedSender::start);
    }

    private Status status(Throwable failure) {
        return ErrorMapping.toStatus(failure, rpc.method().getFullMethodName());
    }

    void countCancelled() {
        metrics.ended(ErrorMapping.of(KvError.CANCELLED));
    }

    void close(Status status) {
        metrics.took(call);
        metrics.ended(status);
        reply.close(status, call.responseMetadata());
    }
}
