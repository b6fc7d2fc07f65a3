package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmResponse;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DefragmentRequest;
import io.lockstep.api.DefragmentResponse;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MoveLeaderRequest;
import io.lockstep.api.MoveLeaderResponse;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.client.internal.call.RetryingCall;
import io.lockstep.client.internal.call.RpcCaller;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** An operator's calls to the cluster and to its members. Thread safe; only {@link #snapshot} blocks. */
public final class Maintenance {
    private static final int MAX_REFUSED_TOKENS = 3;

    private final RpcCaller caller;

    Maintenance(RpcCaller caller) {
        this.caller = caller;
    }

    /** Lists the raised alarms, linearizably. */
    public CompletableFuture<AlarmResponse> alarms() {
        return caller.forUser(caller.read(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()));
    }

    /** Clears an alarm. The answer contains the alarm if it had been raised before this call. */
    public CompletableFuture<AlarmResponse> disarm(AlarmMember alarm) {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(alarm.getMemberID())
                .setAlarm(alarm.getAlarm())
                .build();
        return caller.forUser(caller.write(MaintenanceGrpc.getAlarmMethod(), request));
    }

    /**
     * Asks this member to rewrite its files without obsolete data, and completes when it is done. The call is tried
     * once.
     */
    public CompletableFuture<DefragmentResponse> defragment(Endpoint member) {
        requireNonNull(member, "member");
        return caller.forUser(caller.at(
                member,
                MaintenanceGrpc.getDefragmentMethod(),
                DefragmentRequest.getDefaultInstance(),
                RetryingCall.Kind.WRITE));
    }

    /**
     * Transfers the leadership, and completes when the target is the leader. The call is tried once.
     *
     * @param leader the current leader; any other member refuses the call
     * @param target the member id of the next leader
     */
    public CompletableFuture<MoveLeaderResponse> moveLeader(Endpoint leader, long target) {
        requireNonNull(leader, "leader");
        MoveLeaderRequest request =
                MoveLeaderRequest.newBuilder().setTargetID(target).build();
        return caller.forUser(
                caller.at(leader, MaintenanceGrpc.getMoveLeaderMethod(), request, RetryingCall.Kind.WRITE));
    }

    /** Asks a member for its status. The call is tried once. */
    public CompletableFuture<StatusResponse> status(Endpoint member) {
        requireNonNull(member, "member");
        return caller.forUser(statusInner(member));
    }

    CompletableFuture<StatusResponse> statusInner(Endpoint member) {
        return caller.at(member, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    /**
     * Asks a member for the hash of its keys up to the revision. All healthy members return the same hash. The call is
     * tried once.
     *
     * @param revision the last revision to include, or 0 for the newest
     */
    public CompletableFuture<HashKVResponse> hashKv(Endpoint member, long revision) {
        requireNonNull(member, "member");
        return caller.forUser(hashKvInner(member, revision));
    }

    CompletableFuture<HashKVResponse> hashKvInner(Endpoint member, long revision) {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        return caller.at(member, MaintenanceGrpc.getHashKVMethod(), request);
    }

    /**
     * Discards the values that were overwritten or deleted before the revision.
     *
     * @param physical whether to complete only after the space is released
     */
    public CompletableFuture<CompactionResponse> compact(long revision, boolean physical) {
        return caller.forUser(compactInner(revision, physical));
    }

    CompletableFuture<CompactionResponse> compactInner(long revision, boolean physical) {
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(physical)
                .build();
        return caller.write(KVGrpc.getCompactMethod(), request);
    }

    /**
     * Writes a backup of this member's state to the stream, and blocks until it is complete. The client's timeout does
     * not apply. After a failure, discard what was written.
     *
     * @param remaining receives the number of bytes that are still to come, after each chunk
     * @throws IOException if the stream can't be written, or the member fails or ends the backup early
     */
    public void snapshot(Endpoint member, OutputStream out, LongConsumer remaining) throws IOException {
        requireNonNull(member, "member");
        requireNonNull(out, "out");
        try {
            Iterator<SnapshotResponse> pieces = startSnapshot(member);
            long left = -1;
            while (pieces.hasNext()) {
                SnapshotResponse piece = pieces.next();
                piece.getBlob().writeTo(out);
                left = piece.getRemainingBytes();
                remaining.accept(left);
            }
            if (left != 0) {
                throw new IOException(member + " ended the backup before it was complete");
            }
        } catch (StatusRuntimeException failed) {
            throw new IOException(
                    "cannot get a backup from " + member + ": "
                            + failed.getStatus().getDescription(),
                    failed);
        }
    }

    /** Waits for the first piece, and logs in again if the member refuses the token. */
    private Iterator<SnapshotResponse> startSnapshot(Endpoint member) throws IOException {
        for (int refused = 0; ; refused++) {
            Status logIn = caller.logIn(member).join();
            if (!logIn.isOk()) {
                // Omit the cause: kv tells a failed log-in from a failed stream by its absence.
                throw new IOException("cannot get a backup from " + member + ": " + logIn.getDescription());
            }
            Iterator<SnapshotResponse> pieces = ClientCalls.blockingServerStreamingCall(
                    caller.channel(member),
                    MaintenanceGrpc.getSnapshotMethod(),
                    CallOptions.DEFAULT,
                    SnapshotRequest.getDefaultInstance());
            try {
                var unused = pieces.hasNext(); // waits for the first piece, or throws the refusal
                return pieces;
            } catch (StatusRuntimeException failed) {
                if (!caller.balancer().dropsToken(failed.getStatus().getDescription())
                        || refused == MAX_REFUSED_TOKENS) {
                    throw failed;
                }
            }
        }
    }
}
