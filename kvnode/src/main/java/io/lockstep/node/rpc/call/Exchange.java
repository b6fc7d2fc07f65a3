package io.lockstep.node.rpc.call;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an entrance offers for one call. An entrance translates its protocol, and decides nothing. It reports requests, the
 * end of the requests, and the end of the exchange to its {@link Call}.
 *
 * <p>All methods run on {@link #loop}, apart from that one, {@link #prepare}, and the two for progress.
 */
public interface Exchange {
    /** The form in which responses leave. */
    enum Encoding {
        /** As objects, to a caller in this process. */
        NONE,
        PROTOBUF,
        JSON
    }

    /** How a call is ended whose client does not take its responses. A client decides by this whether it repeats the call. */
    enum Abort {
        /** Any client may repeat the call. */
        REPEAT,
        /** The client is told to watch again. */
        REOPEN,
        /** The call may have taken effect, so no client may take this for a reason to repeat it. */
        OUTCOME_UNKNOWN
    }

    /**
     * What is known before the first request.
     *
     * @param connection the caller as its connection shows it, without the metadata
     * @param timeoutNanos the time until the client's deadline; {@link Long#MAX_VALUE} if it has none
     * @param isRequestPending whether the call must wait for the first request. Otherwise the entrance has done so, or does
     */
    record Head(Caller connection, Metadata metadata, long timeoutNanos, boolean isRequestPending) {}

    /** @throws ErrorMapping.Unreadable if a header is malformed */
    Head head();

    Encoding encoding();

    EventExecutor loop();

    /** Asks for this many more requests. The others wait in the connection. */
    void request(int count);

    /** Returns the allocator for a response that {@link #respond} takes as a buffer; null if it takes none. */
    default @Nullable ByteBufAllocator buffers() {
        return null;
    }

    /** May serialise a handler's result on the thread that has produced it, so that the event loop stays free. */
    default Object prepare(Object result) {
        return result;
    }

    /**
     * Sends the only response, and ends the call successfully. Calls {@link Call#onSending} once its size is known.
     *
     * @param response a handler's result, or the serialised message in {@link #buffers}
     */
    void respond(Object response, Map<String, String> trailers);

    /** Prepares to send the only response from a file. {@link #end} follows its last piece. */
    Pieces pieces(SpilledResponse file, Map<String, String> trailers);

    /** A caller in this process asks for each response of a stream, so nothing is queued for it. Any thread may call. */
    interface LocalReader {
        /** Whether the caller has asked for a response. If that changes, the exchange calls {@link Call#onAsked}. */
        boolean isAsking();

        void send(Message response);
    }

    /** Returns null unless the caller is in this process. */
    default @Nullable LocalReader localReader() {
        return null;
    }

    /** Prepares to send the next responses of a stream over the network. */
    Pieces pieces(List<ResponseRun> batch);

    /** Returns the error of a unary call as this protocol reports it. */
    default Status translate(Status error) {
        return error;
    }

    /** Ends the call, behind all that was sent. */
    void end(Status status, Map<String, String> trailers);

    /** Ends the call at once, and drops what was not sent. */
    void abort(Abort how);

    /** Closes a connection that outlives the call, if parts of the aborted response still wait for its socket. */
    default void closeIfBlocked() {}

    /** Returns a number that grows while the client sends requests. */
    default long receivedProgress() {
        return 0;
    }

    /** Returns a number that grows while the client reads responses. */
    long sentProgress();
}
