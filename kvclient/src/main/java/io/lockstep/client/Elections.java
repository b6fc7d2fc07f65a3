package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.election.LeaderKey;
import io.lockstep.api.election.LeaderRequest;
import io.lockstep.api.election.LeaderResponse;
import io.lockstep.api.election.ProclaimRequest;
import io.lockstep.api.election.ProclaimResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Delivery;
import io.lockstep.client.internal.lock.Contest;
import io.lockstep.client.internal.lock.QueuePlace;
import io.lockstep.client.internal.stream.ElectionStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Elections of a {@link KvClient}. Of all candidates for a name, one leads until it resigns or its lease ends.
 * Candidates may use etcd's client libraries too. Thread safe.
 */
public final class Elections {
    private static final String NOBODY = "election: no leader";

    private final Caller caller;

    Elections(Caller caller) {
        this.caller = caller;
    }

    /**
     * Waits until this caller leads.
     *
     * @param value what the others see of the leader
     * @param lease whose end ends the leadership, or the candidature
     * @param patience how long to wait; after that the candidature is withdrawn, as it is by cancelling the future
     */
    public CompletableFuture<Leadership> campaign(ByteString name, ByteString value, Lease lease, Duration patience) {
        return campaign(caller.callbacks().delivery(), name, Contest.exclusive(name, lease.kept(), value), patience);
    }

    CompletableFuture<Leadership> campaign(Delivery delivery, ByteString name, Contest contest, Duration timeout) {
        return delivery.of(
                contest.enter(caller, timeout), place -> new Leadership(place, name, this), QueuePlace::leave);
    }

    /** Who leads, with what it said of itself; empty: nobody. */
    public CompletableFuture<Optional<KeyValue>> leader(ByteString name) {
        return caller.outer(leaderInner(name));
    }

    CompletableFuture<Optional<KeyValue>> leaderInner(ByteString name) {
        return caller.read(
                        ElectionGrpc.getLeaderMethod(),
                        LeaderRequest.newBuilder().setName(name).build())
                .handle((answer, failure) -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(Optional.of(answer.getKv()));
                    }
                    return NOBODY.equals(failure.getMessage())
                            ? CompletableFuture.completedFuture(Optional.<KeyValue>empty())
                            : CompletableFuture.<Optional<KeyValue>>failedFuture(failure);
                })
                .thenCompose(answer -> answer);
    }

    /**
     * Notifies the listener of every leader, the present one first, and of each value that it proclaims, until the
     * observer is closed. Continues at another member when one is lost; of what happened meanwhile, only the last state
     * may be seen.
     *
     * @param listener runs on the client's event loop: must not block
     */
    public Observer observe(ByteString name, Consumer<LeaderResponse> listener) {
        return observe(name, listener, null);
    }

    /**
     * The same, but it ends if the server refuses it: a wrong password, or no permission.
     *
     * @param refused gets the reason, on the client's event loop; null: the client keeps trying
     */
    public Observer observe(ByteString name, Consumer<LeaderResponse> listener, @Nullable Consumer<String> refused) {
        LeaderRequest request = LeaderRequest.newBuilder().setName(name).build();
        ElectionStream observer = new ElectionStream(caller.channels(), request, listener, refused);
        observer.start();
        return new Observer(observer);
    }

    CompletableFuture<ProclaimResponse> proclaim(LeaderKey leader, ByteString value) {
        ProclaimRequest request =
                ProclaimRequest.newBuilder().setLeader(leader).setValue(value).build();
        return caller.outer(caller.write(ElectionGrpc.getProclaimMethod(), request));
    }
}
