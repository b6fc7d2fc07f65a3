package io.lockstep.node.compat;

import com.google.protobuf.Message;
import io.grpc.Channel;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.DefragmentRequest;
import io.lockstep.api.DowngradeRequest;
import io.lockstep.api.HashRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.Member;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.MoveLeaderRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The calls of operators, and what of their responses two right servers have in common. */
final class MaintenanceCalls {
    private MaintenanceCalls() {}

    /** Empty: no call of operators takes it. */
    static Optional<CompletableFuture<Response>> ask(Channel channel, Message request, long deadlineSeconds) {
        MaintenanceGrpc.MaintenanceStub maintenance =
                MaintenanceGrpc.newStub(channel).withDeadlineAfter(deadlineSeconds, TimeUnit.SECONDS);
        return switch (request) {
            case AlarmRequest alarm -> Optional.of(Connection.answer(alarm, maintenance::alarm));
            case StatusRequest status -> Optional.of(Connection.answer(status, maintenance::status));
            case HashRequest hash -> Optional.of(Connection.answer(hash, maintenance::hash));
            case DefragmentRequest defragment -> Optional.of(Connection.answer(defragment, maintenance::defragment));
            case MoveLeaderRequest move -> Optional.of(Connection.answer(move, maintenance::moveLeader));
            case DowngradeRequest downgrade -> Optional.of(Connection.answer(downgrade, maintenance::downgrade));
            case MemberListRequest list ->
                Optional.of(Connection.answer(
                        list,
                        ClusterGrpc.newStub(channel).withDeadlineAfter(deadlineSeconds, TimeUnit.SECONDS)::memberList));
            default -> Optional.empty();
        };
    }

    /** Sizes, ids and addresses differ between any two servers: what is left of them is whether they fit together. */
    static Message comparable(Message response) {
        if (response instanceof StatusResponse status) {
            return StatusResponse.newBuilder()
                    .setHeader(status.getHeader())
                    .setVersion(status.getVersion().replaceFirst("\\.\\d+$", ""))
                    .setLeader(flag(status.getLeader() == status.getHeader().getMemberId()))
                    .setRaftTerm(flag(status.getRaftTerm() == status.getHeader().getRaftTerm()))
                    .setRaftIndex(flag(status.getRaftIndex() >= status.getRaftAppliedIndex()))
                    .setRaftAppliedIndex(flag(status.getRaftAppliedIndex() > 0))
                    .setDbSize(flag(status.getDbSize() >= status.getDbSizeInUse()))
                    .setDbSizeInUse(flag(status.getDbSizeInUse() > 0))
                    .addAllErrors(errors(status))
                    .setIsLearner(status.getIsLearner())
                    .build();
        } else if (response instanceof MemberListResponse list) {
            MemberListResponse.Builder comparable =
                    MemberListResponse.newBuilder().setHeader(list.getHeader());
            for (Member member : list.getMembersList()) {
                Member.Builder shape = comparable
                        .addMembersBuilder()
                        .setID(flag(member.getID() == list.getHeader().getMemberId()))
                        .setName(member.getName())
                        .setIsLearner(member.getIsLearner());
                member.getPeerURLsList().forEach(url -> shape.addPeerURLs(url.replaceFirst("\\d+$", "")));
                member.getClientURLsList().forEach(url -> shape.addClientURLs(url.replaceFirst("\\d+$", "")));
            }
            return comparable.build();
        }
        return response;
    }

    /** Go's protobuf puts one or two spaces between fields, depending on the build. */
    static List<String> errors(StatusResponse status) {
        return status.getErrorsList().stream()
                .map(error -> error.replace("  ", " "))
                .toList();
    }

    private static long flag(boolean holds) {
        return holds ? 1 : 0;
    }
}
