package io.lockstep.node.serve.propose;

import com.google.protobuf.ByteString;
import io.lockstep.proto.forward.ForwardId;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Stores the leader's responses to the most recent requests that each follower has forwarded in the newest term. A
 * follower that has lost a response can then query the outcome of its request. {@link ProposalForwarder} describes the
 * protocol.
 *
 * <p>A request and the query for its outcome may arrive in either order, and whichever arrives first determines the
 * outcome. If the query arrives first, the request is cancelled.
 *
 * <p>Each follower numbers its requests. The table evicts only a follower's lowest-numbered requests, and requests of
 * older terms. If such an old request arrives, the table refuses it. If a query for it arrives, the table reports the
 * outcome as unknown. An eviction therefore never reverses an outcome that was already determined.
 *
 * <p>The methods are synchronized, because a follower's old connection and its new connection may be served by
 * different event loops.
 */
final class ForwardOutcomeTable {
    /** How many requests are stored per follower. This is several times as many as a follower has in flight. */
    static final int MAX_REQUESTS = 512;

    /**
     * How many senders are tracked. A follower counts as a new sender each time that it starts. Requests from further
     * senders are admitted, but their outcomes are reported as unknown.
     */
    static final int MAX_SENDERS = 64;

    private record Sender(long memberId, long bootId) {}

    record Key(long term, long memberId, ForwardId id) {}

    private final Map<Sender, NavigableMap<Long, CompletableFuture<ByteString>>> senders = new HashMap<>();
    private long term;

    /** Records a request with its future response. Returns false if it must not be appended. */
    @SuppressWarnings("ReferenceEquality") // the question is whether this very future was recorded
    synchronized boolean admit(Key key, CompletableFuture<ByteString> response) {
        var responses = responsesOf(key);
        return responses == null ? key.term == term : decide(responses, key, response) == response;
    }

    /**
     * Returns the response to a request. If the request has not arrived yet, it is cancelled. Only the leader of the
     * request's term may call this.
     */
    synchronized CompletableFuture<ByteString> outcome(Key key) {
        var responses = responsesOf(key);
        return responses == null
                ? unknown()
                : decide(responses, key, CompletableFuture.completedFuture(ForwardedCommands.CANCELLED));
    }

    static CompletableFuture<ByteString> unknown() {
        return CompletableFuture.completedFuture(ForwardedCommands.UNKNOWN);
    }

    private @Nullable NavigableMap<Long, CompletableFuture<ByteString>> responsesOf(Key key) {
        if (key.term < term) {
            return null;
        }
        if (key.term > term) {
            term = key.term;
            senders.clear();
        }
        Sender sender = new Sender(key.memberId, key.id.getBootId());
        return senders.size() < MAX_SENDERS
                ? senders.computeIfAbsent(sender, first -> new TreeMap<>())
                : senders.get(sender);
    }

    /** Returns the first response that was offered for a request; unknown if its number is too old. */
    private static CompletableFuture<ByteString> decide(
            NavigableMap<Long, CompletableFuture<ByteString>> responses,
            Key key,
            CompletableFuture<ByteString> offered) {
        responses.putIfAbsent(key.id.getNumber(), offered);
        if (responses.size() > MAX_REQUESTS) {
            responses.pollFirstEntry();
        }
        return Objects.requireNonNullElseGet(responses.get(key.id.getNumber()), ForwardOutcomeTable::unknown);
    }
}
