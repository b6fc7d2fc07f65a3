package io.lockstep.node.raft;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to other members over the peer port, and registers the handlers for their requests. Any thread may
 * call the methods, and they never block.
 */
public interface PeerMessenger {
    /** The only kind of call that a node may make from an address that the member list lacks. */
    String MEMBER_LIST = "member-list";

    /**
     * Sends a request to a member. The future fails with a {@link KvException}: Failed if
     * nothing was sent, Unknown if the connection was lost or the call timed out after sending, or the exception of the
     * remote handler. It completes on an event loop or on the peer port's timer, so callbacks must be quick.
     */
    CompletableFuture<ByteString> call(long memberId, String kind, ByteString payload, Duration timeout);

    /** Sends a request that gets no response. It is dropped if the member is unreachable, or reads too slowly. */
    void notify(long memberId, String kind, ByteString payload);

    /** Registers the handler for one kind of call. Call it once for each kind, before peers send such calls. */
    void handle(String kind, Handler handler);

    /** Returns the calling thread's event loop; null if the thread is not an event loop of the peer port. */
    @Nullable
    Executor currentEventLoop();

    /**
     * Whether a call failed because the other member has no handler for that kind of call, for example because it is
     * still starting.
     */
    static boolean lacksHandler(@Nullable Throwable failure) {
        return failure instanceof KvException.Failed failed && failed.error() == KvError.STOPPED;
    }

    /** Answers one kind of call from other members. */
    @FunctionalInterface
    interface Handler {
        /** Answers a call, on an event loop; must not block. A KvException reaches the remote caller unchanged. */
        CompletableFuture<ByteString> handle(long fromMemberId, ByteString payload);
    }
}
