package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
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
import io.lockstep.api.RangeRequest;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.RetryingCall;
import io.lockstep.client.internal.call.RpcCaller;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** An operator's calls to the cluster and to its members. Thread safe; only {@link #snapshot} blocks. */
public final class Maintenance {
    private static final int MAX_REFUSED_TOKENS = 3;
    private static final Metadata.Key<String> MIN_REVISION =
            Metadata.Key.of("lockstep-min-revision", Metadata.ASCII_STRING_MARSHALLER);

    private final RpcCaller caller;

    Maintenance(RpcCaller caller) {
        this.caller = caller;
    }

    /** Lists the raised alarms, linearizably. */
    public CompletableFuture<AlarmResponse> alarms() {
        return caller.forUser(caller.read(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()));
    }

    /** Clears an alarm. The response contains the alarm if it had been raised before this call. */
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
        return caller.forUser(caller.at(member, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
    }

    /**
     * Asks a member for the hash of its keys up to the revision. All healthy members return the same hash. The call is
     * tried once.
     *
     * @param revision the last revision to include, or 0 for the newest
     */
    public CompletableFuture<HashKVResponse> hashKv(Endpoint member, long revision) {
        requireNonNull(member, "member");
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        return caller.forUser(caller.at(member, MaintenanceGrpc.getHashKVMethod(), request));
    }

    /**
     * Discards the values that were overwritten or deleted before the revision.
     *
     * @param physical whether to complete only after the space is released
     */
    public CompletableFuture<CompactionResponse> compact(long revision, boolean physical) {
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(physical)
                .build();
        return caller.forUser(caller.write(KVGrpc.getCompactMethod(), request));
    }

    /** Writes a backup that has every write that was acknowledged before the call. See the other form for details. */
    public void snapshot(Endpoint member, OutputStream out, LongConsumer remaining) throws IOException {
        snapshot(member, Consistency.linearizable(), out, remaining);
    }

    /**
     * Writes a backup of this member's state to the stream, verifies its checksum, and blocks until it is complete. The
     * client's timeout limits only how long the member may take to prove that it is fresh enough. After a failure,
     * discard what was written.
     *
     * @param remaining receives the number of bytes that are still to come, after each chunk
     * @throws IOException if the stream can't be written. Also if the member is not fresh enough or fails, or the
     *     backup arrives damaged; the cause is then a {@link ClientException} or a {@link StatusRuntimeException}
     */
    public void snapshot(Endpoint member, Consistency consistency, OutputStream out, LongConsumer remaining)
            throws IOException {
        requireNonNull(member, "member");
        requireNonNull(consistency, "consistency");
        requireNonNull(out, "out");
        try {
            copyVerified(startSnapshot(member, requireFresh(member, consistency)), out, remaining);
        } catch (ClientException failed) {
            throw new IOException("cannot get a backup from " + member + ": " + failed.reason(), failed);
        } catch (StatusRuntimeException failed) {
            throw new IOException(
                    "cannot get a backup from " + member + ": "
                            + failed.getStatus().getDescription(),
                    failed);
        }
    }

    /**
     * Reads a key at the member, because etcd makes a backup however stale it is, and because a backup has no deadline
     * that would reveal a frozen member. Returns the headers that request a backup of this consistency.
     */
    private Metadata requireFresh(Endpoint member, Consistency consistency) {
        RangeRequest.Builder read = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[1]))
                .setCountOnly(true);
        consistency.applyTo(read);
        try {
            BlockingCallAdapter.await(() -> caller.rangeAvoidingDrills(member, read.build()));
        } catch (ClientException failed) {
            // A learner refuses such a read, but makes the same check when it is asked for the backup.
            if (!failed.reason().endsWith("not supported for learner")) {
                throw failed;
            }
        }
        Metadata headers = new Metadata();
        if (RpcCaller.isNear(read.build())) {
            // Every member has revision 1.
            headers.put(MIN_REVISION, Long.toString(Math.max(1, read.getMinRevision())));
        }
        return headers;
    }

    /** The last piece is the SHA-256 of the others, also in etcd's format. A backup that is damaged is left without it. */
    private static void copyVerified(Iterator<SnapshotResponse> pieces, OutputStream out, LongConsumer remaining)
            throws IOException {
        MessageDigest digest = sha256();
        ByteString last = ByteString.EMPTY;
        while (pieces.hasNext()) {
            digest.update(last.asReadOnlyByteBuffer());
            last.writeTo(out);
            SnapshotResponse piece = pieces.next();
            last = piece.getBlob();
            remaining.accept(piece.getRemainingBytes());
        }
        if (!last.equals(ByteString.copyFrom(digest.digest()))) {
            throw Status.DATA_LOSS
                    .withDescription("it arrived damaged or incomplete, since its SHA-256 does not match")
                    .asRuntimeException();
        }
        last.writeTo(out);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Waits for the first piece, and logs in again if the member refuses the token. */
    private Iterator<SnapshotResponse> startSnapshot(Endpoint member, Metadata headers) {
        for (int refused = 0; ; refused++) {
            Status logIn = caller.logIn(member).join();
            if (!logIn.isOk()) {
                throw logIn.asRuntimeException();
            }
            Iterator<SnapshotResponse> pieces = MaintenanceGrpc.newBlockingStub(caller.channel(member))
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .snapshot(SnapshotRequest.getDefaultInstance());
            try {
                var _ = pieces.hasNext(); // waits for the first piece, or throws the refusal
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
