package io.lockstep.node.raft.transport;

import io.grpc.stub.StreamObserver;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to join requests, in which a node with an empty data directory asks the cluster for its identity.
 *
 * <p>Anyone who can reach the peer port can send such a request. An identity is therefore handed out only for a member
 * that has been added to the cluster and has not started yet. The function that is passed to {@link #answeredBy} makes
 * this decision. If TLS is enabled, the peer port has already verified the node's certificate.
 */
final class JoinHandler {
    private static final Logger LOG = LoggerFactory.getLogger(JoinHandler.class);
    /** The limit on concurrent join requests. It is ample, because members join one at a time. */
    private static final int MAX_OPEN = 8;

    /** Counts the requests in progress. Event loops increment it; the threads that complete a reply decrement it. */
    private final AtomicInteger open = new AtomicInteger();
    /** Written once by the thread that starts the node, read by event loops. */
    private volatile @Nullable Function<JoinRequest, CompletableFuture<JoinReply>> handler;

    private final String productVersion;

    JoinHandler(String productVersion) {
        this.productVersion = productVersion;
    }

    void answeredBy(Function<JoinRequest, CompletableFuture<JoinReply>> handler) {
        this.handler = handler;
    }

    /** Answers one join request. Called on an event loop. */
    void answer(JoinRequest request, StreamObserver<JoinReply> response) {
        Function<JoinRequest, CompletableFuture<JoinReply>> current = handler;
        if (current == null || open.incrementAndGet() > MAX_OPEN) {
            if (current != null) {
                open.decrementAndGet();
            }
            finish(response, later("the member that was asked is not ready"));
            return;
        }
        CompletableFuture<JoinReply> reply;
        if (request.getProtocolVersion() == Handshake.PROTOCOL_VERSION) {
            reply = current.apply(request);
        } else {
            reply = CompletableFuture.completedFuture(JoinReply.newBuilder()
                    .setRefusal("peer protocol version " + request.getProtocolVersion() + " (product "
                            + request.getProductVersion() + ") is not " + Handshake.PROTOCOL_VERSION
                            + ": run versions that understand each other")
                    .build());
        }
        reply.whenComplete((done, failure) -> {
            open.decrementAndGet();
            finish(response, done == null ? later(String.valueOf(failure)) : done);
        });
    }

    /** Refuses a request for a reason that may pass, so that the node asks again. */
    void postpone(StreamObserver<JoinReply> response, String why) {
        finish(response, later(why));
    }

    private static JoinReply later(String why) {
        return JoinReply.newBuilder().setRefusal(why).setTryAgain(true).build();
    }

    private void finish(StreamObserver<JoinReply> response, JoinReply reply) {
        try {
            response.onNext(reply.toBuilder().setProductVersion(productVersion).build());
            response.onCompleted();
        } catch (RuntimeException e) {
            // The joining node has lost its connection, and will retry.
            LOG.debug("a join could not be answered", e);
        }
    }
}
