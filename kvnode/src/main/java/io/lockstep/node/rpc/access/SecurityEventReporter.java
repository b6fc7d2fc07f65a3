package io.lockstep.node.rpc.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.audit.SecurityLog;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import io.lockstep.proto.write.BatchResponse;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds log-ins and denials in the outcomes of calls, and reports them to the {@link SecurityLog}. It looks at what the
 * client gets. So it covers every transport and every check, and ignores a rejection that catching up has overturned.
 */
public final class SecurityEventReporter {
    /** A stream or a numbered write has only the text of its error. */
    private static final Set<String> DENIALS =
            Authorization.REJECTIONS.stream().map(KvError::text).collect(Collectors.toUnmodifiableSet());

    /** The Java client checks for a leader with this request, even before it logs in. A denial serves it as well. */
    private static final RangeRequest LEADER_PROBE = RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[1]))
            .setCountOnly(true)
            .build();

    private final Authorization authorization;
    private final ReadViewProvider views;
    private final SecurityLog log;

    public SecurityEventReporter(NodeServices services) {
        this.authorization = new Authorization(services);
        this.views = services.views();
        this.log = services.securityLog();
    }

    /** Returns a copy of the method's definition that reports its security events. */
    public RpcDefinition observed(RpcDefinition rpc) {
        return rpc instanceof UnaryRpc<?, ?> unary ? observedUnary(unary) : observedStream((StreamRpc<?, ?>) rpc);
    }

    private <Q extends Message, R> RpcDefinition observedUnary(UnaryRpc<Q, R> rpc) {
        UnaryRpc.Handler<Q, R> handler = (request, call) -> {
            CompletableFuture<R> outcome = rpc.handle(request, call);
            outcome.whenComplete((response, failure) -> {
                if (request instanceof AuthenticateRequest logIn) {
                    onLogIn(logIn.getName(), call, failure);
                } else if (failure != null) {
                    if (!isOrdinaryProbe(request, failure)) {
                        onFailure(rpc.name(), call, failure);
                    }
                } else if (response instanceof BatchResponse batch) {
                    batch.getResultsList()
                            .forEach(write -> onError(
                                    rpc.name(), call, write.getRejected().getText()));
                }
            });
            return outcome;
        };
        return new UnaryRpc<>(rpc.method(), rpc.access(), rpc.json(), handler, rpc.mayAnswerInPieces());
    }

    /** A probe with an invalid token is not ordinary, or it could be used to try out tokens unseen. */
    private static boolean isOrdinaryProbe(Message request, Throwable failure) {
        return request.equals(LEADER_PROBE)
                && (KvError.PERMISSION_DENIED.text().equals(text(failure))
                        || KvError.USER_EMPTY.text().equals(text(failure)));
    }

    private <Q extends Message, R extends Message> RpcDefinition observedStream(StreamRpc<Q, R> rpc) {
        return new StreamRpc<>(rpc.method(), rpc.access(), rpc.json(), rpc.maxOpenRequests(), call -> {
            call.observeErrors(status -> onError(rpc.name(), call.opened(), status.getDescription()));
            return rpc.handler().open(call);
        });
    }

    /** Reports the failure of a call if it is a denial. */
    public void onFailure(String method, RpcCall call, Throwable failure) {
        onError(method, call, text(failure));
    }

    /** Reports that an operator asks to change a setting of this member. */
    public void onLocalChange(RpcCall call, String change) {
        log.localChange(authorization.user(call).orElse(""), call, change);
    }

    private void onError(String method, RpcCall call, @Nullable String text) {
        if (text == null || !DENIALS.contains(text)) {
            return;
        }
        // A stream may have outlasted its token or its user.
        String user = authorization.user(call).orElseGet(() -> call.clientId().user());
        // Adding a user without a name fails with the same error as calling without a token.
        boolean isAnonymous = user.isEmpty() && permissions().enabled();
        if (isAnonymous || !text.equals(KvError.USER_EMPTY.text())) {
            log.denied(user, call, method, text);
        }
    }

    private Permissions permissions() {
        try (ReadView view = views.acquire()) {
            return view.permissions();
        }
    }

    /** The error can't tell a wrong password, because a member without a majority answers one with "no leader". */
    private void onLogIn(String name, RpcCall call, @Nullable Throwable failure) {
        if (failure == null) {
            log.loggedIn(name, call);
            return;
        }
        Permissions permissions = permissions();
        String user = permissions.user(name) == null ? "" : name;
        if (call.hasWrongPassword()) {
            log.logInFailed(user, call, KvError.AUTH_FAILED.text());
        } else if (permissions.enabled()) {
            log.logInUnfinished(user, call, text(failure));
        }
    }

    private static String text(Throwable failure) {
        Throwable cause = KvException.causeOf(failure);
        if (cause instanceof KvException known) {
            return known.error().text();
        }
        if (cause instanceof ErrorMapping.StoredWriteError stored) {
            return String.valueOf(stored.getStatus().getDescription());
        }
        return cause instanceof CancellationException ? KvError.CANCELLED.text() : "internal error";
    }
}
