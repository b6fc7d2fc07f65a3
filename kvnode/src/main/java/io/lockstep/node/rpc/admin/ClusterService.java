package io.lockstep.node.rpc.admin;

import static io.lockstep.node.rpc.AccessRule.ROOT;
import static io.lockstep.node.rpc.AccessRule.USER;
import static io.lockstep.node.rpc.JsonPaths.json;

import io.lockstep.api.Ack;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.Member;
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
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.kv.AckLevelWriter;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.kv.ResponseHeaderFactory;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.members.MemberListRelay;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.AddMember;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberList;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.PromoteMember;
import io.lockstep.proto.log.RemoveMember;
import io.lockstep.proto.log.UpdateMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lists and changes the cluster's members. Requests are checked in etcd's order here, and again when they are applied.
 */
public final class ClusterService {
    private final NodeServices services;
    private final ResponseHeaderFactory headers;
    private final ReadExecutor reads;
    private final AckLevelWriter writes;

    public ClusterService(
            NodeServices services, ResponseHeaderFactory headers, ReadExecutor reads, AckLevelWriter writes) {
        this.services = services;
        this.headers = headers;
        this.reads = reads;
        this.writes = writes;
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new UnaryRpc<>(ClusterGrpc.getMemberListMethod(), USER, json("cluster/member/list"), this::memberList),
                new UnaryRpc<>(ClusterGrpc.getMemberAddMethod(), ROOT, json("cluster/member/add"), this::memberAdd),
                new UnaryRpc<>(
                        ClusterGrpc.getMemberRemoveMethod(), ROOT, json("cluster/member/remove"), this::memberRemove),
                new UnaryRpc<>(
                        ClusterGrpc.getMemberUpdateMethod(), ROOT, json("cluster/member/update"), this::memberUpdate),
                new UnaryRpc<>(
                        ClusterGrpc.getMemberPromoteMethod(),
                        ROOT,
                        json("cluster/member/promote"),
                        this::memberPromote));
    }

    private CompletableFuture<MemberListResponse> memberList(MemberListRequest request, RpcCall call) {
        if (!request.getLinearizable()) {
            return reads.local(call, ReadExecutor.Cost.POINT, (view, header) -> response(view.members()));
        }
        return services.members()
                .relayIfUnlisted()
                .map(relay -> relay.send(Command.getDefaultInstance(), call.deadlineNanos())
                        .thenApply(list -> response(list.getMembersList())))
                .orElseGet(() ->
                        reads.ofCluster(call, ReadExecutor.Cost.POINT, (view, header) -> response(view.members())));
    }

    private MemberListResponse response(List<MemberRecord> list) {
        return MemberListResponse.newBuilder()
                .setHeader(headers.withoutRevision())
                .addAllMembers(members(list))
                .build();
    }

    private CompletableFuture<MemberAddResponse> memberAdd(MemberAddRequest request, RpcCall call) {
        List<String> urls = PeerUrlValidator.check(request.getPeerURLsList());
        List<MemberRecord> before = listed();
        if (!request.getIsLearner()) {
            MembershipQuorumChecks.requireEnoughStartedWithOneMore(before);
        }
        requireQuorumReachedWithOneMore(before);
        long id = services.members().newMemberId();
        AddMember add = AddMember.newBuilder()
                .setMemberId(id)
                .addAllPeerUrls(urls)
                .setLearner(request.getIsLearner())
                .setMaxLearners(services.members().setup().maxLearners())
                .build();
        return change(Command.newBuilder().setAddMember(add), call)
                .thenApply(list -> MemberAddResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .setMember(members(list).stream()
                                .filter(member -> member.getID() == id)
                                .findAny()
                                .orElseThrow())
                        .addAllMembers(members(list))
                        .build());
    }

    private CompletableFuture<MemberRemoveResponse> memberRemove(MemberRemoveRequest request, RpcCall call) {
        requireQuorumReachedWithout(listed(), request.getID());
        RemoveMember remove = RemoveMember.newBuilder()
                .setMemberId(request.getID())
                .setDead(!services.members().reaches(request.getID()))
                .build();
        return change(Command.newBuilder().setRemoveMember(remove), call)
                .thenCompose(list -> settled(request.getID(), list, call))
                .thenApply(list -> MemberRemoveResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .addAllMembers(members(list))
                        .build());
    }

    private CompletableFuture<MemberUpdateResponse> memberUpdate(MemberUpdateRequest request, RpcCall call) {
        List<String> urls = PeerUrlValidator.check(request.getPeerURLsList());
        return services.members()
                .relayIfUnlisted()
                .map(relay -> relayed(relay, update(request.getID(), urls), call))
                .orElseGet(() -> change(Command.newBuilder().setUpdateMember(update(request.getID(), urls)), call))
                .thenApply(list -> MemberUpdateResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .addAllMembers(members(list))
                        .build());
    }

    private CompletableFuture<MemberList> relayed(MemberListRelay relay, UpdateMember.Builder update, RpcCall call) {
        if (update.getMemberId() != services.memberId()) {
            throw relay.refusal();
        }
        return new Authorization(services)
                .authorizeCommand(Command.newBuilder().setUpdateMember(update), call)
                .thenCompose(signed -> relay.send(signed.build(), call.deadlineNanos()));
    }

    private UpdateMember.Builder update(long memberId, List<String> urls) {
        boolean hasTls = urls.stream().anyMatch(url -> url.startsWith("https:"));
        return UpdateMember.newBuilder()
                .setMemberId(memberId)
                .addAllPeerUrls(urls)
                .setMoves(true)
                .setBeginsTls(hasTls && !services.members().setup().hasPeerCertificate());
    }

    private CompletableFuture<MemberPromoteResponse> memberPromote(MemberPromoteRequest request, RpcCall call) {
        PromoteMember promote =
                PromoteMember.newBuilder().setMemberId(request.getID()).build();
        return services.members()
                .requireReady(request.getID(), call.deadlineNanos())
                .thenCompose(ready -> change(Command.newBuilder().setPromoteMember(promote), call))
                .thenCompose(list -> settled(request.getID(), list, call))
                .thenApply(list -> MemberPromoteResponse.newBuilder()
                        .setHeader(headers.withoutRevision())
                        .addAllMembers(members(list))
                        .build());
    }

    private CompletableFuture<MemberList> change(Command.Builder command, RpcCall call) {
        return writes.submit(command, Ack.ACK_QUORUM, call)
                .thenApply(done -> done.responseOr(MemberList.getDefaultInstance()));
    }

    /** Waits until Raft's configuration has the change, so that a script can make its next change at once. */
    private CompletableFuture<MemberList> settled(long memberId, MemberList list, RpcCall call) {
        if (memberId == services.memberId()) {
            return CompletableFuture.completedFuture(list); // A member that removes itself is about to stop.
        }
        return services.members().settled(memberId, call.deadlineNanos()).thenApply(done -> list);
    }

    private List<MemberRecord> listed() {
        try (ReadView view = services.views().acquire()) {
            return view.members();
        }
    }

    /**
     * Fails unless the reachable voters would be a majority with one more voter. As in etcd, that also applies to a new
     * learner, and a single member may always add a second. A member that is still joining has no vote, so it is ignored.
     */
    private void requireQuorumReachedWithOneMore(List<MemberRecord> members) {
        List<MemberRecord> voters = MembershipQuorumChecks.voters(members)
                .filter(member -> member.getStage() == MemberRecord.Stage.SETTLED)
                .toList();
        if (voters.size() > 1 && reached(voters) <= (voters.size() + 1) / 2) {
            throw new KvException.Failed(KvError.UNHEALTHY);
        }
    }

    private void requireQuorumReachedWithout(List<MemberRecord> members, long leaving) {
        MembershipQuorumChecks.requireEnoughStartedWithout(members, leaving);
        List<MemberRecord> voters = MembershipQuorumChecks.voters(members).toList();
        boolean votes = voters.stream().anyMatch(member -> member.getMemberId() == leaving);
        if (!votes || !services.members().reaches(leaving)) {
            return; // Removing a learner or an unreachable voter can't cost the majority.
        }
        if (reached(voters) - 1 < 1 + (voters.size() - 1) / 2) {
            throw new KvException.Failed(KvError.UNHEALTHY);
        }
    }

    private long reached(List<MemberRecord> members) {
        return members.stream()
                .filter(member -> services.members().reaches(member.getMemberId()))
                .count();
    }

    private static List<Member> members(MemberList list) {
        return members(list.getMembersList());
    }

    private static List<Member> members(List<MemberRecord> list) {
        return MembershipQuorumChecks.staying(list).map(ClusterService::member).toList();
    }

    private static Member member(MemberRecord record) {
        return Member.newBuilder()
                .setID(record.getMemberId())
                .setName(record.getName())
                .addAllPeerURLs(record.getPeerUrlsList())
                .addAllClientURLs(record.getClientUrlsList())
                .setIsLearner(record.getLearner())
                .build();
    }
}
