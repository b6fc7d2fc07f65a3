package io.lockstep.node.rpc.intake;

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
import io.lockstep.node.rpc.ConsistencyHeaders;
import io.lockstep.node.rpc.MembershipChangeSupport;
import io.lockstep.node.rpc.NodeStatus;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.range.PageHeader;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The checks that every call must pass before its service sees it. They run in the same order as in etcd. */
public final class CallAdmissionChecks {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> CLIENT_API_VERSION =
            Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> REQUEST_ID =
            Metadata.Key.of("lockstep-request-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern SINCE_3_6 = Pattern.compile("3\\.([6-9]|[1-9]\\d)|[4-9]\\.");

    private static final Set<String> STREAMS_OF_LEARNERS = Set.of(
            MaintenanceGrpc.getSnapshotMethod().getFullMethodName(),
            HealthGrpc.getWatchMethod().getFullMethodName(),
            KVGrpc.getRangeStreamMethod().getFullMethodName());

    private static final Set<Class<?>> CALLS_WHILE_UNLISTED =
            Set.of(StatusRequest.class, HealthCheckRequest.class, MemberListRequest.class, MemberUpdateRequest.class);

    /** The character that grpc-java substitutes for a non-ASCII byte in metadata. */
    private static final char REPLACEMENT = '\uFFFD';

    private final NodeStatus status;
    private final MembershipChangeSupport members;
    private final long clusterId;
    private final BooleanSupplier isElectionOverdue;

    /** @param isElectionOverdue see {@link OpenStreamTracker#isElectionOverdue} */
    public CallAdmissionChecks(
            NodeStatus status, MembershipChangeSupport members, long clusterId, BooleanSupplier isElectionOverdue) {
        this.isElectionOverdue = isElectionOverdue;
        this.status = status;
        this.members = members;
        this.clusterId = clusterId;
    }

    /**
     * Checks a unary call, and copies its token and consistency options from the metadata to the call.
     *
     * @throws KvException ADDRESS_UNLISTED, LEARNER_NOT_SUPPORTED, INVALID_CLIENT_API_VERSION, NO_LEADER, or an error of
     *     {@link ConsistencyHeaders#of}
     */
    public void check(Message request, Metadata metadata, RpcCall call) {
        if (members.relayIfUnlisted().isPresent() && CALLS_WHILE_UNLISTED.contains(request.getClass())) {
            readMetadata(metadata, call);
            return;
        }
        requireListed();
        if (status.isLearner()
                && !learnerAnswers(
                        request,
                        ConsistencyHeaders.of(metadata, clusterId, status.site())
                                .maxStalenessMillis())) {
            throw new KvException.Failed(learnerRefusal(metadata));
        }
        readMetadata(metadata, call);
        // Our own client sends the header to be refused at once, and then tries another member. A stale read would not
        // wait, but be answered.
        boolean isStaleRead = request instanceof RangeRequest range && range.getSerializable();
        requireLeaderIfAsked(metadata, firstOf(metadata, CLIENT_API_VERSION) != null && !isStaleRead);
    }

    /**
     * Checks a stream before its first request. Throws the same errors as {@link #check(Message, Metadata, RpcCall)}.
     */
    public void open(String fullMethodName, Metadata metadata, RpcCall call) {
        requireListed();
        KvError refusal = learnerRefusal(metadata);
        if (status.isLearner() && !STREAMS_OF_LEARNERS.contains(fullMethodName)) {
            throw new KvException.Failed(refusal);
        }
        call.setLearnerRefusal(refusal);
        readMetadata(metadata, call);
        if (!(StreamCall.renewsLeases(fullMethodName) && status.hearsLeader())) {
            requireLeaderIfAsked(metadata, true);
        }
    }

    private void requireListed() {
        members.relayIfUnlisted().ifPresent(relay -> {
            throw relay.refusal();
        });
    }

    /** Checks the request of a RangeStream. A learner accepts it if it would accept the same request as a Range. */
    public static void checkRangeStream(NodeStatus status, RangeRequest request, RpcCall opened) {
        if (status.isLearner() && !learnerAnswers(request, opened.consistency().maxStalenessMillis())) {
            throw new KvException.Failed(opened.learnerRefusal());
        }
    }

    /** Returns the error that makes this client's version of etcd's library try another member. */
    private static KvError learnerRefusal(Metadata metadata) {
        String version = firstOf(metadata, CLIENT_API_VERSION);
        return version != null && SINCE_3_6.matcher(version).lookingAt()
                ? KvError.LEARNER_NOT_SUPPORTED_SINCE_3_6
                : KvError.LEARNER_NOT_SUPPORTED;
    }

    /** Whether the client wants its stream to end when this node loses its leader. */
    public boolean needsLeader(Metadata metadata) {
        return "true".equals(firstOf(metadata, HAS_LEADER));
    }

    private void readMetadata(Metadata metadata, RpcCall call) {
        call.setConsistency(ConsistencyHeaders.of(metadata, clusterId, status.site()));
        call.setPage(PageHeader.isIn(metadata));
        call.setRequestId(metadata.get(REQUEST_ID));
        call.setCredentials(call.credentials().withTokenOf(metadata));
        // etcd rejects a version that is not UTF-8. grpc-java hides non-ASCII bytes, so all of them are rejected here.
        String version = firstOf(metadata, CLIENT_API_VERSION);
        call.setFromEtcdsGoClient(version != null);
        call.setFromGrpcJava(String.valueOf(metadata.get(USER_AGENT)).contains("grpc-java"));
        if (version != null && version.indexOf(REPLACEMENT) >= 0) {
            throw new KvException.Rejected(KvError.INVALID_CLIENT_API_VERSION);
        }
    }

    /**
     * A member forgets a crashed leader at once, just as that leader's clients arrive. etcd still names it for an election timeout, so
     * Go's client rarely sees this error, and gives up its watch, lease or lock for good.
     */
    private void requireLeaderIfAsked(Metadata metadata, boolean waitsForElection) {
        if (needsLeader(metadata)
                && status.leaderId() == 0
                && (!waitsForElection || isElectionOverdue.getAsBoolean())) {
            throw new KvException.Failed(KvError.NO_LEADER);
        }
    }

    /** Checks a request that came without metadata. */
    public void check(Message request) {
        if (status.isLearner() && !learnerAnswers(request, OptionalLong.empty())) {
            throw new KvException.Failed(KvError.LEARNER_NOT_SUPPORTED);
        }
    }

    /**
     * Whether a learner serves the request. It serves the same requests as in etcd, and also reads with a staleness
     * bound. It also serves the other calls of a command that reads in this way: those at the revision of its first
     * read, and the look-up of a time.
     */
    private static boolean learnerAnswers(Message request, OptionalLong bound) {
        return request instanceof StatusRequest
                || request instanceof HealthCheckRequest
                || (request instanceof RangeRequest range
                        && (range.getSerializable()
                                || range.hasMaxStalenessMillis()
                                || bound.isPresent()
                                || (range.getRevision() > 0 && range.getMinRevision() > 0)))
                || (request instanceof LeaseTimeToLiveRequest lease && lease.getMinRevision() > 0)
                || (request instanceof RevisionAtRequest time
                        && (time.getSerializable() || time.hasMaxStalenessMillis()));
    }

    private static @Nullable String firstOf(Metadata metadata, Metadata.Key<String> key) {
        Iterable<String> values = metadata.getAll(key);
        return values == null ? null : values.iterator().next();
    }
}
