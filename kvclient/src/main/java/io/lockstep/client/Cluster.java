package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.MemberAddResponse;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.MemberPromoteRequest;
import io.lockstep.api.MemberPromoteResponse;
import io.lockstep.api.MemberRemoveRequest;
import io.lockstep.api.MemberRemoveResponse;
import io.lockstep.api.MemberUpdateRequest;
import io.lockstep.api.MemberUpdateResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists and changes the members of the cluster. Thread safe; nothing blocks. */
public final class Cluster {
    private final RpcCaller caller;

    Cluster(RpcCaller caller) {
        this.caller = caller;
    }

    /** Lists the members. A linearizable read asks a majority; a stale one returns what the answering member knows. */
    public CompletableFuture<MemberListResponse> members(Consistency consistency) {
        RangeRequest.Builder setting = RangeRequest.newBuilder();
        consistency.applyTo(setting);
        MemberListRequest request = MemberListRequest.newBuilder()
                .setLinearizable(!setting.getSerializable())
                .build();
        return caller.forUser(
                request.getLinearizable()
                        ? caller.read(ClusterGrpc.getMemberListMethod(), request)
                        : caller.localRead(ClusterGrpc.getMemberListMethod(), request));
    }

    /**
     * Adds a member. Start its node afterwards; it gets the data from the other members. The client does not retry the
     * call if it may have taken effect.
     *
     * @param peerUrls where the other members will reach the new member
     * @param learner whether the member replicates the data without voting; otherwise it votes once it has caught up
     */
    public CompletableFuture<MemberAddResponse> add(List<String> peerUrls, boolean learner) {
        requireNonNull(peerUrls, "peerUrls");
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addAllPeerURLs(peerUrls)
                .setIsLearner(learner)
                .build();
        return caller.forUser(caller.write(ClusterGrpc.getMemberAddMethod(), request));
    }

    /** Removes a member, which then stops. The future completes when the member has left the cluster. */
    public CompletableFuture<MemberRemoveResponse> remove(long memberId) {
        MemberRemoveRequest request =
                MemberRemoveRequest.newBuilder().setID(memberId).build();
        return caller.forUser(caller.write(ClusterGrpc.getMemberRemoveMethod(), request));
    }

    /** Changes the peer URLs of a member. */
    public CompletableFuture<MemberUpdateResponse> update(long memberId, List<String> peerUrls) {
        requireNonNull(peerUrls, "peerUrls");
        MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                .setID(memberId)
                .addAllPeerURLs(peerUrls)
                .build();
        return caller.forUser(caller.write(ClusterGrpc.getMemberUpdateMethod(), request));
    }

    /** Makes a learner a voter. The cluster refuses this until the learner has caught up. */
    public CompletableFuture<MemberPromoteResponse> promote(long memberId) {
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(memberId).build();
        return caller.forUser(caller.write(ClusterGrpc.getMemberPromoteMethod(), request));
    }
}
