package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.election.LeaderKey;
import io.lockstep.api.election.LeaderRequest;
import io.lockstep.api.election.LeaderResponse;
import io.lockstep.api.election.ProclaimRequest;
import io.lockstep.api.election.ProclaimResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.stream.ElectionObserveStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls of etcd's election service with its own messages, for tools such as the command line. Applications use
 * {@link Keyspace#latch(String)}, {@link Keyspace#campaign} and {@link Keyspace#observeLeader(String, Consumer)}. As in
 * etcd, the service regards the oldest key below the name as the leader, even if it has no lease. Thread safe; nothing
 * blocks.
 */
public final class Elections {
    private static final String NOBODY = "election: no leader";

    private final RpcCaller caller;

    Elections(RpcCaller caller) {
        this.caller = caller;
    }

    /** Returns the key and the value of the leader. It is empty if nobody leads. */
    public CompletableFuture<Optional<KeyValue>> leader(ByteString name) {
        requireNonNull(name, "name");
        return caller.forUser(caller.read(
                        ElectionGrpc.getLeaderMethod(),
                        LeaderRequest.newBuilder().setName(name).build())
                .handle((response, failure) -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(Optional.of(response.getKv()));
                    }
                    return NOBODY.equals(failure.getMessage())
                            ? CompletableFuture.completedFuture(Optional.<KeyValue>empty())
                            : CompletableFuture.<Optional<KeyValue>>failedFuture(failure);
                })
                .thenCompose(response -> response));
    }

    /**
     * Notifies the listener of the current leader, of each later leader and of each value that a leader proclaims,
     * until the observer is closed. If a member is lost, the observer continues at another member, and may then see
     * only the latest state.
     *
     * @param listener runs on a thread that it may block
     */
    public Observer observe(ByteString name, Consumer<LeaderResponse> listener) {
        return observe(name, listener, null);
    }

    /**
     * Like {@link #observe(ByteString, Consumer)}, but ends if the server rejects the password or denies permission.
     *
     * @param refused gets the reason, after the listener's last call; if null, the client keeps trying
     */
    public Observer observe(ByteString name, Consumer<LeaderResponse> listener, @Nullable Consumer<String> refused) {
        requireNonNull(name, "name");
        requireNonNull(listener, "listener");
        LeaderRequest request = LeaderRequest.newBuilder().setName(name).build();
        ElectionObserveStream observer = new ElectionObserveStream(caller, request, listener, refused);
        observer.start();
        return new Observer(observer::close);
    }

    /**
     * Changes the value that others see of this leader. Fails with "election: not leader" if its leadership has ended.
     */
    public CompletableFuture<ProclaimResponse> proclaim(LeaderKey leader, ByteString value) {
        requireNonNull(leader, "leader");
        requireNonNull(value, "value");
        return caller.forUser(proclaimInner(leader, value));
    }

    CompletableFuture<ProclaimResponse> proclaimInner(LeaderKey leader, ByteString value) {
        ProclaimRequest request =
                ProclaimRequest.newBuilder().setLeader(leader).setValue(value).build();
        return caller.write(ElectionGrpc.getProclaimMethod(), request);
    }
}
