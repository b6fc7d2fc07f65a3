package io.lockstep.node.rpc.admin;

import static io.lockstep.node.rpc.AccessRule.OPEN;
import static io.lockstep.node.rpc.JsonPaths.NO_JSON;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.lockstep.api.AlarmType;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.serve.members.NodeStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code grpc.health.v1} for load balancers and clients; callers need not log in. As in etcd, the only service
 * name is "", which stands for the whole member. The member is SERVING while it knows a leader, is a voter, has no
 * CORRUPT alarm, and is not closing.
 */
public final class HealthService {
    private static final String WHOLE_MEMBER = "";

    private final NodeStatus status;
    private final long memberId;

    /** The open health watches. Event loops add and remove them, and the ticking thread iterates over them. */
    private final Set<Watching> watching = ConcurrentHashMap.newKeySet();

    /** Written once by the thread that closes the port, read by all event loops. */
    private volatile boolean closing;

    public HealthService(NodeStatus status, long memberId) {
        this.status = status;
        this.memberId = memberId;
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new UnaryRpc<>(HealthGrpc.getCheckMethod(), OPEN, NO_JSON, this::check),
                new StreamRpc<>(HealthGrpc.getWatchMethod(), OPEN, NO_JSON, 1, Watching::new));
    }

    private CompletableFuture<HealthCheckResponse> check(HealthCheckRequest request, RpcCall call) {
        if (!request.getService().equals(WHOLE_MEMBER)) {
            throw new KvException.Rejected(KvError.SERVICE_UNKNOWN);
        }
        return CompletableFuture.completedFuture(response(current()));
    }

    private ServingStatus current() {
        boolean serving = !closing && status.leaderId() != 0 && !status.isLearner() && !isCorrupt();
        return serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    /**
     * Whether a CORRUPT alarm names this member. An alarm with member id 0 names all members; it is raised when nobody
     * knows whose state is right.
     */
    private boolean isCorrupt() {
        return status.alarms().stream()
                .anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT
                        && (alarm.getMemberID() == memberId || alarm.getMemberID() == 0));
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    /** Sends the status to each watcher if it has changed. */
    public void onTick() {
        watching.forEach(Watching::report);
    }

    /** Reports NOT_SERVING from now on. Watchers are notified before their streams end. */
    public void close() {
        closing = true;
        onTick();
    }

    /** One health watch. A slow client gets the newest status, and misses those in between. */
    private final class Watching implements StreamListener<HealthCheckRequest> {
        private final StreamCall<HealthCheckResponse> call;
        private @Nullable ServingStatus sent;

        Watching(StreamCall<HealthCheckResponse> call) {
            this.call = call;
        }

        @Override
        public CompletableFuture<?> onRequest(HealthCheckRequest request) {
            if (request.getService().equals(WHOLE_MEMBER)) {
                watching.add(this);
                report();
            } else {
                // The stream stays open: the protocol allows an unknown service to appear later.
                call.send(response(ServingStatus.SERVICE_UNKNOWN));
            }
            return StreamRpc.DONE;
        }

        private synchronized void report() {
            ServingStatus now = current();
            if (now != sent && call.isReady()) {
                sent = now;
                call.send(response(now));
            }
        }

        @Override
        public void onEnd() {
            watching.remove(this);
        }
    }
}
