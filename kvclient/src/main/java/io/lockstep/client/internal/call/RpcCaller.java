package io.lockstep.client.internal.call;

import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.range.PageHeader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Starts calls with one timeout. Any thread may use it. Its futures complete on the event loop, so they reach users
 * only through {@link #forUser} or a {@link ResultDelivery}. Cancelling one cancels the call.
 */
public record RpcCaller(RetryingCall.ClientContext calls, CallbackExecutors callbacks, Duration timeout) {
    public RpcCaller withTimeout(Duration other) {
        return new RpcCaller(calls, callbacks, other);
    }

    public EndpointBalancer balancer() {
        return calls.balancer();
    }

    /** Returns a failure that the client raises itself, without having sent a request. */
    public ClientException refusal(Status.Code code, String why) {
        String asked = balancer().current().endpoint().toString();
        return AttemptFailure.ofClient(code, why)
                .toException(new ClientException.Attempts(0, asked, balancer().size(), List.of()));
    }

    /** Returns the failure of a call that has sent no write because the client is closed. */
    public ClientException closed() {
        return refusal(Status.Code.CANCELLED, "the client was closed");
    }

    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return checked(request, read -> rangeCall(read, Integer.MAX_VALUE).start());
    }

    public CompletableFuture<RangeResponse> page(RangeRequest request, int maxBytes) {
        return checked(request, read -> {
            RetryingCall<RangeRequest, RangeResponse> call = rangeCall(read, maxBytes);
            PageHeader.addTo(call.headers());
            return call.start();
        });
    }

    /** If the server has ignored a bound or a minimum revision, a linearizable read meets either, or nothing can. */
    private CompletableFuture<RangeResponse> checked(
            RangeRequest request, Function<RangeRequest, CompletableFuture<RangeResponse>> send) {
        CompletableFuture<RangeResponse> first = send.apply(request);
        if (!ReadGuarantees.needsCheck(request)) {
            return first;
        }
        return Futures.cancelling(first, first.thenCompose(response -> {
            if (ReadGuarantees.isMet(request, response.getHeader())) {
                return CompletableFuture.completedFuture(response);
            }
            if (!request.getSerializable()) {
                throw belowMinimum(response.getHeader(), request.getMinRevision());
            }
            return checked(request.toBuilder().setSerializable(false).build(), send);
        }));
    }

    /** Ends with a member's own words for a revision that its cluster lacks, which sessions and {@code kv} match. */
    private ClientException belowMinimum(ResponseHeader answered, long minRevision) {
        return refusal(
                Status.Code.OUT_OF_RANGE,
                "the server or a proxy has ignored the minimum revision " + minRevision + ", and answered at "
                        + answered.getRevision() + ": required revision is a future revision");
    }

    private RetryingCall<RangeRequest, RangeResponse> rangeCall(RangeRequest request, int maxBytes) {
        RetryingCall.Kind kind = isNear(request) ? RetryingCall.Kind.NEAR_READ : RetryingCall.Kind.READ;
        RetryingCall.Spec<RangeRequest, RangeResponse> spec =
                new RetryingCall.Spec<>(KVGrpc.getRangeMethod(), request, kind, timeout.toNanos(), maxBytes);
        return new RetryingCall<>(calls, spec);
    }

    public CompletableFuture<RangeResponse> range(Endpoint member, RangeRequest request) {
        return at(member, KVGrpc.getRangeMethod(), request);
    }

    /** Like {@link #range(Endpoint, RangeRequest)}, but fails if the member belongs to a drill that this client avoids. */
    public CompletableFuture<RangeResponse> rangeAvoidingDrills(Endpoint member, RangeRequest request) {
        return at(member, KVGrpc.getRangeMethod(), request, RetryingCall.Kind.READ, RetryingCall::avoidingDrills);
    }

    /** Whether any member may answer by itself, so that the nearest one is asked. */
    public static boolean isNear(RangeRequest request) {
        return request.getSerializable() || request.hasMaxStalenessMillis() || request.getMinRevision() > 0;
    }

    public CompletableFuture<PutResponse> put(PutRequest request) {
        return write(KVGrpc.getPutMethod(), request);
    }

    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return write(KVGrpc.getDeleteRangeMethod(), request);
    }

    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        boolean near = request.hasMaxStalenessMillis() || request.getMinRevision() > 0;
        RetryingCall.Kind read = near ? RetryingCall.Kind.NEAR_READ : RetryingCall.Kind.READ;
        if (mayWrite(request)) {
            return call(KVGrpc.getTxnMethod(), request, RetryingCall.Kind.WRITE);
        }
        CompletableFuture<TxnResponse> response = call(KVGrpc.getTxnMethod(), request, read);
        return request.getMinRevision() <= 0
                ? response
                : Futures.map(response, found -> {
                    if (found.getHeader().getRevision() < request.getMinRevision()) {
                        throw belowMinimum(found.getHeader(), request.getMinRevision());
                    }
                    return found;
                });
    }

    /** Whether either branch, including nested transactions, may write. Such a transaction is not safe to retry. */
    public static boolean mayWrite(TxnRequest txn) {
        return mayWrite(txn.getSuccessList()) || mayWrite(txn.getFailureList());
    }

    private static boolean mayWrite(List<RequestOp> steps) {
        for (RequestOp step : steps) {
            boolean writes = switch (step.getRequestCase()) {
                case REQUEST_RANGE -> false;
                case REQUEST_PUT, REQUEST_DELETE_RANGE, REQUEST_NOT_SET -> true;
                case REQUEST_TXN -> mayWrite(step.getRequestTxn());
            };
            if (writes) {
                return true;
            }
        }
        return false;
    }

    public <Q, A> CompletableFuture<A> read(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, RetryingCall.Kind.READ);
    }

    /** @param isNear whether the request lets any member answer by itself, so that the nearest one is asked */
    public <Q, A> CompletableFuture<A> read(MethodDescriptor<Q, A> method, Q request, boolean isNear) {
        return call(method, request, isNear ? RetryingCall.Kind.NEAR_READ : RetryingCall.Kind.READ);
    }

    /** Sends a read that any member answers from its own state. */
    public <Q, A> CompletableFuture<A> localRead(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, RetryingCall.Kind.LOCAL_READ);
    }

    public <Q, A> CompletableFuture<A> write(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, RetryingCall.Kind.WRITE);
    }

    private <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, RetryingCall.Kind kind) {
        RetryingCall<Q, A> call =
                new RetryingCall<>(calls, new RetryingCall.Spec<>(method, request, kind, timeout.toNanos()));
        if (kind == RetryingCall.Kind.WRITE) {
            call.number(NumberedWriteRouter.Need.NOTHING);
        }
        return call.start();
    }

    /** Sends a write that has no plain form. Completes with empty if the cluster does not meet the need. */
    public <Q, A> CompletableFuture<Optional<A>> numbered(
            MethodDescriptor<Q, A> method, Q request, NumberedWriteRouter.Need need) {
        RetryingCall<Q, A> call = new RetryingCall<>(
                calls, new RetryingCall.Spec<>(method, request, RetryingCall.Kind.WRITE, timeout.toNanos()));
        if (!call.number(need)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<A> response = call.start();
        return Futures.cancelling(response, response.handle((found, failure) -> {
            if (failure != null && !(failure instanceof NumberedWriteRouter.Unmet)) {
                throw new CompletionException(failure);
            }
            return Optional.ofNullable(found);
        }));
    }

    /** Sends a read to this member only, without retries. */
    public <Q, A> CompletableFuture<A> at(Endpoint member, MethodDescriptor<Q, A> method, Q request) {
        return at(member, method, request, RetryingCall.Kind.READ);
    }

    public <Q, A> CompletableFuture<A> at(
            Endpoint member, MethodDescriptor<Q, A> method, Q request, RetryingCall.Kind kind) {
        return at(member, method, request, kind, UnaryOperator.identity());
    }

    private <Q, A> CompletableFuture<A> at(
            Endpoint member,
            MethodDescriptor<Q, A> method,
            Q request,
            RetryingCall.Kind kind,
            UnaryOperator<RetryingCall<Q, A>> option) {
        RetryingCall.Spec<Q, A> spec = new RetryingCall.Spec<>(method, request, kind, timeout.toNanos());
        return balancer()
                .of(member)
                .map(channel ->
                        option.apply(new RetryingCall<>(calls, channel, spec)).start())
                .orElseGet(() -> CompletableFuture.failedFuture(skipped(member)));
    }

    private ClientException skipped(Endpoint member) {
        return refusal(
                Status.Code.FAILED_PRECONDITION,
                TlsPolicy.skipped(List.of(member.url())) + ": let that member advertise an https:// URL, or add http://"
                        + member + " to the endpoints");
    }

    /** Logs in at this member, before the caller starts a stream there. Completes within a few seconds. */
    public CompletableFuture<Status> logIn(Endpoint member) {
        CompletableFuture<Status> done = new CompletableFuture<>();
        balancer()
                .of(member)
                .ifPresentOrElse(
                        channel -> balancer().whenLoggedIn(channel, done::complete),
                        () -> done.complete(Status.FAILED_PRECONDITION.withDescription(
                                skipped(member).reason())));
        return done;
    }

    public Channel channel(Endpoint member) {
        return balancer().of(member).orElseThrow(() -> skipped(member)).channel();
    }

    /** Returns the executor for listeners, which gives each task a thread that it may block. */
    public Executor listenerExecutor() {
        return callbacks.blocking();
    }

    /** Returns a future for the user, which completes on the callback executor. */
    public <A> CompletableFuture<A> forUser(CompletableFuture<A> inner) {
        return callbacks.delivery().of(inner, response -> response);
    }
}
