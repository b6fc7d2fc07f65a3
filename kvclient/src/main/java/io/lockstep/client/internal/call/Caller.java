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
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Starts calls with one timeout. Any thread may use it. Its futures complete on the event loop, so they reach users
 * only through {@link #outer} or a {@link Delivery}. Cancelling one cancels the call.
 */
public record Caller(Call.Setting calls, Callbacks callbacks, Duration timeout) {
    public Caller withTimeout(Duration other) {
        return new Caller(calls, callbacks, other);
    }

    public Channels channels() {
        return calls.channels();
    }

    /** Returns a failure that the client raises itself, without having sent a request. */
    public ClientException refusal(Status.Code code, String why) {
        String asked = channels().current().endpoint().toString();
        return Failure.ofClient(code, why)
                .toException(new ClientException.Attempts(0, asked, channels().size(), List.of()));
    }

    /** Returns the failure of a call that has sent no write because the client is closed. */
    public ClientException closed() {
        return refusal(Status.Code.CANCELLED, "the client was closed");
    }

    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return call(KVGrpc.getRangeMethod(), request, isNear(request) ? Call.Kind.NEAR_READ : Call.Kind.READ);
    }

    public CompletableFuture<RangeResponse> range(Endpoint member, RangeRequest request) {
        return at(member, KVGrpc.getRangeMethod(), request);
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
        Call.Kind read = near ? Call.Kind.NEAR_READ : Call.Kind.READ;
        return call(KVGrpc.getTxnMethod(), request, mayWrite(request) ? Call.Kind.WRITE : read);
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
        return call(method, request, Call.Kind.READ);
    }

    /** Sends a read that any member answers from its own state. */
    public <Q, A> CompletableFuture<A> localRead(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, Call.Kind.LOCAL_READ);
    }

    public <Q, A> CompletableFuture<A> write(MethodDescriptor<Q, A> method, Q request) {
        return call(method, request, Call.Kind.WRITE);
    }

    private <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request, Call.Kind kind) {
        Call<Q, A> call = new Call<>(calls, new Call.Order<>(method, request, kind, timeout.toNanos()));
        if (kind == Call.Kind.WRITE) {
            call.number(Writers.Need.NOTHING);
        }
        return call.start();
    }

    /** Sends a write that has no plain form. Completes with empty if the cluster does not meet the need. */
    public <Q, A> CompletableFuture<Optional<A>> numbered(MethodDescriptor<Q, A> method, Q request, Writers.Need need) {
        Call<Q, A> call = new Call<>(calls, new Call.Order<>(method, request, Call.Kind.WRITE, timeout.toNanos()));
        if (!call.number(need)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<A> answer = call.start();
        return Futures.cancelling(answer, answer.handle((found, failure) -> {
            if (failure != null && !(failure instanceof Writers.Unmet)) {
                throw new CompletionException(failure);
            }
            return Optional.ofNullable(found);
        }));
    }

    /** Sends a read to this member only, without retries. */
    public <Q, A> CompletableFuture<A> at(Endpoint member, MethodDescriptor<Q, A> method, Q request) {
        return at(member, method, request, Call.Kind.READ);
    }

    public <Q, A> CompletableFuture<A> at(Endpoint member, MethodDescriptor<Q, A> method, Q request, Call.Kind kind) {
        Call.Order<Q, A> order = new Call.Order<>(method, request, kind, timeout.toNanos());
        return new Call<>(calls, channels().of(member), order).start();
    }

    /** Logs in at this member, before the caller starts a stream there. Completes within a few seconds. */
    public CompletableFuture<Status> logIn(Endpoint member) {
        CompletableFuture<Status> done = new CompletableFuture<>();
        channels().whenLoggedIn(channels().of(member), done::complete);
        return done;
    }

    public Channel channel(Endpoint member) {
        return channels().of(member).channel();
    }

    /** Returns the executor for listeners, which gives each task a thread that it may block. */
    public Executor listening() {
        return callbacks.blocking();
    }

    /** Returns a future for the user, which completes on the callback executor. */
    public <A> CompletableFuture<A> outer(CompletableFuture<A> inner) {
        return callbacks.delivery().of(inner, answer -> answer);
    }
}
