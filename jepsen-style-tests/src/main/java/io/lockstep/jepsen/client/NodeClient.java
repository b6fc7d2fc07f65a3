package io.lockstep.jepsen.client;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Response;
import io.lockstep.proto.share.SharesGrpc;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A client of one node. Each call is sent at most once. */
public final class NodeClient implements ClientAdapter {
    public static final long DEFAULT_DEADLINE_MILLIS = 1_500;
    private static final long HASH_DEADLINE_MILLIS = 10_000;
    private static final int MAX_RESPONSE_BYTES = 64 << 20;
    /** How many revisions {@link #lastDeletion} searches. */
    private static final int DELETION_WITHIN = 30;

    private final ManagedChannel channel;
    private final KVGrpc.KVBlockingStub kv;
    private final SharesGrpc.SharesBlockingStub shares;
    private final MaintenanceGrpc.MaintenanceBlockingStub maintenance;

    public NodeClient(String host, int port) {
        this.channel = NettyChannelBuilder.forAddress(host, port)
                .usePlaintext()
                .disableRetry()
                .maxInboundMessageSize(MAX_RESPONSE_BYTES)
                .build();
        this.kv = KVGrpc.newBlockingStub(channel);
        this.shares = SharesGrpc.newBlockingStub(channel);
        this.maintenance = MaintenanceGrpc.newBlockingStub(channel);
    }

    /** Returns a new client of one of the cluster's nodes. The caller closes it. */
    public static NodeClient of(Cluster cluster, int node) {
        return new NodeClient(cluster.host(node), cluster.clientPort());
    }

    @Override
    public Response perform(Action action, long deadlineMillis) throws CallException {
        KVGrpc.KVBlockingStub stub = kv.withDeadlineAfter(deadlineMillis, TimeUnit.MILLISECONDS);
        try {
            return new SharedActionTranslator(
                            api(stub), shares.withDeadlineAfter(deadlineMillis, TimeUnit.MILLISECONDS))
                    .perform(action);
        } catch (StatusRuntimeException e) {
            if (ErrorClassifier.neverConnected(e.getStatus())) {
                // Otherwise the next calls would fail untried while gRPC backs off, for up to two minutes.
                channel.resetConnectBackoff();
            }
            throw new CallException(ErrorClassifier.outcomeOf(action, e.getStatus()), e.getStatus());
        }
    }

    private static ActionTranslator.Api api(KVGrpc.KVBlockingStub stub) {
        return new ActionTranslator.Api() {
            @Override
            public RangeResponse range(RangeRequest request) {
                return stub.range(request);
            }

            @Override
            public PutResponse put(PutRequest request) {
                return stub.put(request);
            }

            @Override
            public DeleteRangeResponse delete(DeleteRangeRequest request) {
                return stub.deleteRange(request);
            }

            @Override
            public TxnResponse txn(TxnRequest request) {
                return stub.txn(request);
            }

            @Override
            public CompactionResponse compact(CompactionRequest request) {
                return stub.compact(request);
            }
        };
    }

    private ActionTranslator.Api withLongDeadline() {
        return api(kv.withDeadlineAfter(HASH_DEADLINE_MILLIS, TimeUnit.MILLISECONDS));
    }

    /**
     * Reads all keys from this node's own state at a revision. Thread safe.
     *
     * @param revision 0 for the newest
     */
    Response everythingAt(long revision) {
        return ActionTranslator.range(
                withLongDeadline(),
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[1]))
                        .setRangeEnd(ByteString.copyFrom(new byte[1]))
                        .setSerializable(true)
                        .setRevision(revision));
    }

    /**
     * Returns the latest revision that deleted a key, at or shortly before the given one. If there is none, returns the
     * given revision.
     */
    public long lastDeletion(long revision) {
        try {
            Set<String> after = keysAt(revision);
            // Before revision 1 there is nothing, and 0 means the newest.
            for (long at = revision; at > Math.max(1, revision - DELETION_WITHIN); at--) {
                Set<String> before = keysAt(at - 1);
                if (!after.containsAll(before)) {
                    return at;
                }
                after = before;
            }
        } catch (StatusRuntimeException e) {
            // The older revisions are compacted.
        }
        return revision;
    }

    private Set<String> keysAt(long revision) {
        return everythingAt(revision).versions().stream().map(KeyVersion::key).collect(Collectors.toSet());
    }

    /** Reads one key from this node's own state at a revision. Thread safe. */
    Optional<KeyVersion> stateAt(String key, long revision) {
        return ActionTranslator.range(
                        withLongDeadline(),
                        ActionTranslator.key(key).setSerializable(true).setRevision(revision))
                .versions()
                .stream()
                .findFirst();
    }

    /** Returns this node's compact revision, which is below 1 if nothing is compacted. */
    public long compactRevision() {
        return maintenance
                .withDeadlineAfter(HASH_DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
                .hashKV(HashKVRequest.getDefaultInstance())
                .getCompactRevision();
    }

    /** The hash of this node's keys and values at a revision. */
    public long hash(long revision) {
        return maintenance
                .withDeadlineAfter(HASH_DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
                .getHash();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
