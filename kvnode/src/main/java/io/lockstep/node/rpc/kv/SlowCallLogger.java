package io.lockstep.node.rpc.kv;

import com.google.common.net.HostAndPort;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.state.mvcc.OperationCounters;
import io.lockstep.node.state.mvcc.ReadOnlyTxn;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.WritesGrpc;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the slow calls on keys and leases: who called, for which keys, and where the time went. A line never shows a
 * value or a token, nor the keys of a call that lacked permission. Any thread may call.
 *
 * <p>One expensive call delays many others. So expensive calls and calls that only waited are rate-limited separately,
 * to one line a second each. The delayed calls then can't hide the cause.
 */
public final class SlowCallLogger {
    private static final Logger LOG = LoggerFactory.getLogger(SlowCallLogger.class);
    private static final Set<String> SERVICES =
            Set.of(KVGrpc.SERVICE_NAME, LeaseGrpc.SERVICE_NAME, WritesGrpc.SERVICE_NAME);

    private final Authorization authorization;
    private final OperationCounters operations;
    private final long workNanos;
    private final long callNanos;
    private final Lines expensive = new Lines();
    private final Lines waiting = new Lines();

    public SlowCallLogger(Authorization authorization, RpcLimits.Slow limits, OperationCounters operations) {
        this.operations = operations;
        this.authorization = authorization;
        this.workNanos = limits.work().toNanos();
        this.callNanos = limits.call().toNanos();
    }

    /** Admits one line a second. */
    static final class Lines {
        private long nextNanos = System.nanoTime();
        private long skipped;

        /** Returns how many lines were skipped before this one, or -1 if it is skipped too. */
        synchronized long admit(long nowNanos) {
            if (nowNanos - nextNanos < 0) {
                skipped++;
                return -1;
            }
            nextNanos = nowNanos + TimeUnit.SECONDS.toNanos(1);
            long before = skipped;
            skipped = 0;
            return before;
        }
    }

    /**
     * Returns a copy of the method's definition that logs its slow calls. Streams and the methods of other services are
     * returned unchanged, since they may wait by design.
     */
    public RpcDefinition timed(RpcDefinition rpc) {
        return callNanos > 0
                        && rpc instanceof UnaryRpc<?, ?> unary
                        && SERVICES.contains(rpc.method().getServiceName())
                ? timedUnary(unary)
                : rpc;
    }

    private <Q extends Message, R> RpcDefinition timedUnary(UnaryRpc<Q, R> rpc) {
        UnaryRpc.Handler<Q, R> handler = (request, call) -> {
            CompletableFuture<R> outcome = rpc.handle(request, call);
            outcome.whenComplete((response, failure) ->
                    judge(rpc, request, call, failure == null ? response : KvException.causeOf(failure)));
            return outcome;
        };
        return new UnaryRpc<>(rpc.method(), rpc.access(), rpc.json(), handler, rpc.mayAnswerInPieces());
    }

    /** @param outcome the response, or the cause of the failure */
    private void judge(RpcDefinition rpc, Message request, RpcCall call, @Nullable Object outcome) {
        long nanos = call.phases().end();
        boolean isExpensive = call.phases().workNanos() >= workNanos;
        if (!isExpensive && nanos < callNanos) {
            return;
        }
        // The apply thread counts the slow writes, on every member.
        if (request instanceof RangeRequest || (request instanceof TxnRequest txn && ReadOnlyTxn.is(txn))) {
            operations.took(call.phases().workNanos());
        }
        long skipped = (isExpensive ? expensive : waiting).admit(System.nanoTime());
        if (skipped < 0) {
            return;
        }
        Optional<String> user = authorization.user(call);
        LOG.warn(
                "slow call: {}{} from {}{} {} after {} ms ({}){}",
                rpc.method().getBareMethodName(),
                user.isEmpty() || isRefusal(outcome) ? "" : RequestKeysFormatter.of(request),
                address(call.client()),
                user.filter(name -> !name.isEmpty())
                        .map(name -> " as " + ShellQuoting.of(name))
                        .orElse(""),
                outcome instanceof CancellationException
                        ? "was cancelled"
                        : outcome instanceof Throwable ? "failed" : "ended",
                nanos / 1_000_000,
                call.phases(),
                skipped == 0 ? "" : ", and " + skipped + " more since the last such line");
    }

    static boolean isRefusal(@Nullable Object outcome) {
        if (outcome instanceof BatchResponse batch) {
            return batch.getResultsList().stream()
                    .anyMatch(result -> result.getRejected().getCode() == Status.Code.PERMISSION_DENIED.value());
        }
        if (outcome instanceof ErrorMapping.StoredWriteError storedWriteError) {
            return storedWriteError.getStatus().getCode() == Status.Code.PERMISSION_DENIED;
        }
        return outcome instanceof Throwable failure && Authorization.isRefusal(failure);
    }

    private static String address(@Nullable SocketAddress client) {
        if (client instanceof InetSocketAddress remote) {
            return HostAndPort.fromParts(remote.getHostString(), remote.getPort())
                    .toString();
        }
        return "this machine";
    }
}
