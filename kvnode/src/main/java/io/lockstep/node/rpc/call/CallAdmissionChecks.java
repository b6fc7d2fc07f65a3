package io.lockstep.node.rpc.call;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.MemberUpdateRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.caller.ConsistencyHeaders;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.members.NodeStatus;
import io.lockstep.proto.history.RevisionAtRequest;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** The checks that every call must pass before its service sees it. They run in the same order as in etcd. */
public final class CallAdmissionChecks {
    private static final Pattern SINCE_3_6 = Pattern.compile("3\\.([6-9]|[1-9]\\d)|[4-9]\\.");

    private static final Set<String> STREAMS_OF_LEARNERS = Set.of(
            MaintenanceGrpc.getSnapshotMethod().getFullMethodName(),
            HealthGrpc.getWatchMethod().getFullMethodName(),
            KVGrpc.getRangeStreamMethod().getFullMethodName());

    private static final Set<Class<?>> CALLS_WHILE_UNLISTED =
            Set.of(StatusRequest.class, HealthCheckRequest.class, MemberListRequest.class, MemberUpdateRequest.class);

    /** The character that grpc-java substitutes for a non-ASCII byte in metadata. */
    private static final char REPLACEMENT = '\uFFFD';

    private final NodeServices node;
    private final NodeStatus status;
    private final BooleanSupplier isElectionOverdue;

    /** @param isElectionOverdue see {@link OpenStreamTracker#isElectionOverdue} */
    CallAdmissionChecks(NodeServices node, BooleanSupplier isElectionOverdue) {
        this.node = node;
        this.status = node.status();
        this.isElectionOverdue = isElectionOverdue;
    }

    /** Adds the metadata to what the connection knows of its caller. Fails like {@link ConsistencyHeaders#of}. */
    Caller identify(Caller connection, Metadata metadata) {
        return connection.with(metadata, node.clusterId(), status.site());
    }

    /** @throws KvException ADDRESS_UNLISTED, LEARNER_NOT_SUPPORTED, INVALID_CLIENT_API_VERSION or NO_LEADER */
    void checkUnary(Message request, Caller caller) {
        if (node.members().relayIfUnlisted().isPresent() && CALLS_WHILE_UNLISTED.contains(request.getClass())) {
            return;
        }
        check(caller, status.isLearner() && !learnerAnswers(request, caller));
        // Our own client sends the header to be refused at once, and then tries another member. A stale read would not
        // wait, but be answered.
        boolean isStaleRead = request instanceof RangeRequest range && range.getSerializable();
        requireLeaderIfAsked(caller, caller.isEtcdsGoClient() && !isStaleRead);
    }

    /** Checks a stream before its first request. Throws the same errors as {@link #checkUnary}. */
    void checkStream(String fullMethodName, Caller caller) {
        check(caller, status.isLearner() && !STREAMS_OF_LEARNERS.contains(fullMethodName));
        if (!(StreamCall.renewsLeases(fullMethodName) && status.hearsLeader())) {
            requireLeaderIfAsked(caller, true);
        }
    }

    private void check(Caller caller, boolean isRefusedAsLearner) {
        node.members().relayIfUnlisted().ifPresent(relay -> {
            throw relay.refusal();
        });
        if (isRefusedAsLearner) {
            throw learnerRefusal(caller);
        }
        // etcd rejects a version that is not UTF-8. grpc-java hides non-ASCII bytes, so all of them are rejected here.
        String version = caller.apiVersion();
        if (version != null && version.indexOf(REPLACEMENT) >= 0) {
            throw new KvException.Rejected(KvError.INVALID_CLIENT_API_VERSION);
        }
    }

    /** Checks the request of a RangeStream. A learner accepts it if it would accept the same request as a Range. */
    public static void checkRangeStream(NodeStatus status, RangeRequest request, RpcCall opened) {
        if (status.isLearner() && !learnerAnswers(request, opened.caller())) {
            throw learnerRefusal(opened.caller());
        }
    }

    /** Returns the error that makes this client's version of etcd's library try another member. */
    private static KvException learnerRefusal(Caller caller) {
        String version = caller.apiVersion();
        return new KvException.Failed(
                version != null && SINCE_3_6.matcher(version).lookingAt()
                        ? KvError.LEARNER_NOT_SUPPORTED_SINCE_3_6
                        : KvError.LEARNER_NOT_SUPPORTED);
    }

    /**
     * A member forgets a crashed leader at once, just as that leader's clients arrive. etcd still names it for an election timeout, so
     * Go's client rarely sees this error, and gives up its watch, lease or lock for good.
     */
    private void requireLeaderIfAsked(Caller caller, boolean waitsForElection) {
        if (caller.needsLeader() && status.leaderId() == 0 && (!waitsForElection || isElectionOverdue.getAsBoolean())) {
            throw new KvException.Failed(KvError.NO_LEADER);
        }
    }

    /**
     * Whether a learner serves the request. It serves the same requests as in etcd, and also reads with a staleness
     * bound. It also serves the other calls of a command that reads in this way: those at the revision of its first
     * read, and the look-up of a time.
     */
    private static boolean learnerAnswers(Message request, Caller caller) {
        return request instanceof StatusRequest
                || request instanceof HealthCheckRequest
                || (request instanceof RangeRequest range
                        && (range.getSerializable()
                                || range.hasMaxStalenessMillis()
                                || caller.consistency().maxStalenessMillis().isPresent()
                                || (range.getRevision() > 0 && range.getMinRevision() > 0)))
                || (request instanceof LeaseTimeToLiveRequest lease && lease.getMinRevision() > 0)
                || (request instanceof RevisionAtRequest time
                        && (time.getSerializable() || time.hasMaxStalenessMillis()));
    }
}
