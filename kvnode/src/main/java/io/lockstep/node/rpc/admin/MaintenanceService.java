package io.lockstep.node.rpc.admin;

import static io.lockstep.node.rpc.AccessRule.ROOT;
import static io.lockstep.node.rpc.AccessRule.USER;
import static io.lockstep.node.rpc.JsonPaths.json;

import io.lockstep.api.Ack;
import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmResponse;
import io.lockstep.api.AlarmType;
import io.lockstep.api.DefragmentRequest;
import io.lockstep.api.DefragmentResponse;
import io.lockstep.api.DowngradeInfo;
import io.lockstep.api.DowngradeRequest;
import io.lockstep.api.DowngradeResponse;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.HashRequest;
import io.lockstep.api.HashResponse;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MoveLeaderRequest;
import io.lockstep.api.MoveLeaderResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.kv.AckLevelWriter;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.members.NodeStatus;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves etcd's Maintenance service. Most of its calls concern only this member, and need no leader. */
public final class MaintenanceService {
    private final NodeServices services;
    private final ReadExecutor reads;
    private final AckLevelWriter writes;
    private final AlarmCountLimit alarmLimit;

    public MaintenanceService(NodeServices services, ReadExecutor reads, AckLevelWriter writes) {
        this.services = services;
        this.reads = reads;
        this.writes = writes;
        this.alarmLimit = new AlarmCountLimit(services.status());
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                // The rule is ROOT, but any user may list the alarms: see AccessRule.forRequest.
                new UnaryRpc<>(MaintenanceGrpc.getAlarmMethod(), ROOT, json("maintenance/alarm"), this::alarm),
                new UnaryRpc<>(MaintenanceGrpc.getStatusMethod(), USER, json("maintenance/status"), this::status),
                new UnaryRpc<>(MaintenanceGrpc.getHashKVMethod(), ROOT, json("maintenance/hashkv"), this::hashKv),
                new UnaryRpc<>(MaintenanceGrpc.getHashMethod(), ROOT, json("maintenance/hash"), this::hash),
                new UnaryRpc<>(
                        MaintenanceGrpc.getDefragmentMethod(), ROOT, json("maintenance/defragment"), this::defragment),
                new UnaryRpc<>(
                        MaintenanceGrpc.getMoveLeaderMethod(),
                        ROOT,
                        json("maintenance/transfer-leadership"),
                        this::moveLeader),
                new UnaryRpc<>(
                        MaintenanceGrpc.getDowngradeMethod(), ROOT, json("maintenance/downgrade"), this::downgrade));
    }

    /**
     * Lists or changes alarms. As in etcd, even listing needs a quorum, which {@code etcdctl endpoint health} relies
     * on.
     */
    private CompletableFuture<AlarmResponse> alarm(AlarmRequest request, RpcCall call) {
        if (request.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED
                || request.getAlarm() == AlarmType.UNRECOGNIZED) {
            throw new KvException.Rejected(KvError.ALARM_UNKNOWN);
        }
        if (request.getAction() != AlarmRequest.AlarmAction.GET) {
            return alarmLimit
                    .admit(request, () -> writes.submit(Command.newBuilder().setAlarm(request), Ack.ACK_QUORUM, call))
                    .thenApply(done -> done.responseOr(AlarmResponse.getDefaultInstance()).toBuilder()
                            .setHeader(done.header())
                            .build());
        }
        return reads.ofCluster(call, ReadExecutor.Cost.POINT, (view, header) -> alarms(request.getAlarm(), header));
    }

    private AlarmResponse alarms(AlarmType wanted, ResponseHeader header) {
        AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(header);
        services.status().alarms().stream()
                .filter(alarm -> wanted == AlarmType.NONE || wanted == alarm.getAlarm())
                .forEach(response::addAlarms);
        return response.build();
    }

    private CompletableFuture<StatusResponse> status(StatusRequest request, RpcCall call) {
        return reads.local(call, ReadExecutor.Cost.SCAN, this::status);
    }

    private StatusResponse status(ReadView view, ResponseHeader header) {
        NodeStatus node = services.status();
        long leader = node.leaderId();
        ClusterFeatureLevel level = node.level();
        EtcdApiVersion version = node.etcdVersion();
        return StatusResponse.newBuilder(services.maintenance().status().get())
                .setHeader(header)
                .setVersion(version.text())
                .setLockstepVersion(services.productVersion())
                .setDbSize(node.dbSizeBytes())
                .setDbSizeInUse(node.dbSizeInUseBytes())
                .setLeader(leader)
                .setRaftIndex(node.raftIndex())
                .setRaftTerm(node.term())
                .setRaftAppliedIndex(node.appliedIndex())
                .addAllErrors(errors(node, leader))
                .setIsLearner(node.isLearner())
                .setStorageVersion(version.series().text())
                .setDbSizeQuota(services.quota().quotaBytes())
                .addAllSlowMembers(node.slowMembers())
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
                .setFeatureLevel(level.inUse())
                .setKnownFeatureLevel(level.known())
                .setMembersBehind(level.allows(FeatureLevel.SUPPORTED) ? "" : level.missing(FeatureLevel.SUPPORTED))
                .build();
    }

    private static List<String> errors(NodeStatus node, long leader) {
        List<String> errors = new ArrayList<>();
        if (leader == 0) {
            errors.add(KvError.NO_LEADER.text());
        }
        for (AlarmMember alarm : node.alarms()) {
            errors.add(text(alarm));
        }
        return errors;
    }

    /** Formats an alarm as etcd does: fields that are 0 are omitted. */
    private static String text(AlarmMember alarm) {
        String member = alarm.getMemberID() == 0 ? "" : "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " ";
        return alarm.getAlarm() == AlarmType.NONE ? member.strip() : member + "alarm:" + alarm.getAlarm();
    }

    private CompletableFuture<HashKVResponse> hashKv(HashKVRequest request, RpcCall call) {
        return reads.local(call, ReadExecutor.Cost.SCAN, (view, header) -> hashKv(request, view, header));
    }

    private HashKVResponse hashKv(HashKVRequest request, ReadView view, ResponseHeader header) {
        ReadView.HashResult result = view.hashKv(request.getRevision());
        return HashKVResponse.newBuilder()
                .setHeader(header)
                .setHash(result.reportedHash())
                .setCompactRevision(result.compactRevision())
                .setHashRevision(result.hashRevision())
                .build();
    }

    /**
     * Returns the hash of the newest key-value state. etcd hashes its database file instead, which differs between
     * members.
     */
    private CompletableFuture<HashResponse> hash(HashRequest request, RpcCall call) {
        return reads.local(
                call,
                ReadExecutor.Cost.SCAN,
                (view, header) -> HashResponse.newBuilder()
                        .setHeader(header)
                        .setHash(view.hashKv(0).reportedHash())
                        .build());
    }

    /** Rewrites the state's files. Only the client's deadline ends the wait, and the work continues even then. */
    private CompletableFuture<DefragmentResponse> defragment(DefragmentRequest request, RpcCall call) {
        CompletableFuture<Void> done = services.maintenance().defragment().get();
        call.propagateCancellationTo(done);
        return done.thenApply(compacted -> DefragmentResponse.getDefaultInstance());
    }

    private CompletableFuture<MoveLeaderResponse> moveLeader(MoveLeaderRequest request, RpcCall call) {
        return services.maintenance()
                .leaderMover()
                .move(request.getTargetID(), call.deadlineNanos())
                .thenApply(moved -> MoveLeaderResponse.getDefaultInstance());
    }

    private CompletableFuture<DowngradeResponse> downgrade(DowngradeRequest request, RpcCall call) {
        return reads.ofCluster(
                call,
                ReadExecutor.Cost.POINT,
                (view, header) -> DowngradeHandler.answer(
                                request, services.status().clusterVersion())
                        .toBuilder()
                        .setHeader(header)
                        .build());
    }
}
