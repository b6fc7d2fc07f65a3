package io.lockstep.node.rpc.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.Ack;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.AuthenticateResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.auth.User;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.auth.AuthTokenProvider;
import io.lockstep.node.rpc.auth.AuthenticationMethods;
import io.lockstep.node.rpc.auth.JwtTokens;
import io.lockstep.node.rpc.auth.NoTokens;
import io.lockstep.node.rpc.auth.PasswordHasher;
import io.lockstep.node.rpc.auth.SimpleTokens;
import io.lockstep.node.rpc.kv.AckLevelWriter;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.LogIn;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges a password for a token. The password is checked outside the log, against the users of a linearizable view.
 * If the users have changed by the time the log-in is applied, the log-in starts over.
 *
 * <p>A signed token (JWT) needs no log entry. So a member without a majority issues one from the users that it knows,
 * and its client can still make stale reads. That is safe, because a member with newer users rejects a token for an
 * older auth revision or password.
 */
final class AuthenticateHandler {
    /** A log-in is attempted at most this often if the users keep changing while its password is checked. */
    private static final int MAX_ATTEMPTS = 4;

    /** How long a log-in waits for a majority before this member issues a signed token from its own state. */
    private static final Duration ALONE_AFTER = Duration.ofMillis(1_500);

    private final AuthenticationMethods authentication;
    private final ReadExecutor reads;
    private final AckLevelWriter writes;

    AuthenticateHandler(AuthenticationMethods authentication, ReadExecutor reads, AckLevelWriter writes) {
        this.authentication = authentication;
        this.reads = reads;
        this.writes = writes;
    }

    /**
     * The users that a password is checked against.
     *
     * @param alone the error that kept this member from confirming that the users are current; null if it has confirmed
     *     that
     */
    private record Known(Permissions now, ResponseHeader header, KvException.@Nullable Failed alone) {
        /**
         * Returns the error for a failed log-in. If the users may be stale, it must not claim that the password is
         * wrong.
         */
        KvException refusal(KvError error) {
            return alone == null ? new KvException.Rejected(error) : alone;
        }
    }

    CompletableFuture<AuthenticateResponse> authenticate(AuthenticateRequest request, RpcCall call) {
        return attempt(request, call, 1);
    }

    private CompletableFuture<AuthenticateResponse> attempt(AuthenticateRequest request, RpcCall call, int number) {
        return known(call)
                .thenCompose(known -> checked(request, known, call).thenCompose(right -> token(request, known, call)))
                .exceptionallyCompose(failure -> {
                    boolean again = number < MAX_ATTEMPTS && isOldRevision(failure);
                    return again
                            ? attempt(request, call, number + 1)
                            : CompletableFuture.<AuthenticateResponse>failedFuture(failure);
                });
    }

    private CompletableFuture<Known> known(RpcCall call) {
        if (!(authentication.tokens() instanceof JwtTokens)) {
            return newest(call);
        }
        CompletableFuture<Known> newest = newest(call.subCall(call.maxQueueWaitNanos(ALONE_AFTER)));
        call.propagateCancellationTo(newest);
        return newest.exceptionallyCompose(failure -> {
            boolean noMajority = KvException.causeOf(failure) instanceof KvException.Failed failed
                    && (failed.error() == KvError.NO_LEADER || failed.error() == KvError.TIMEOUT);
            return noMajority
                    ? reads.local(
                            call,
                            ReadExecutor.Cost.POINT,
                            (view, header) ->
                                    new Known(view.permissions(), header, new KvException.Failed(KvError.NO_LEADER)))
                    : CompletableFuture.<Known>failedFuture(failure);
        });
    }

    private CompletableFuture<Known> newest(RpcCall call) {
        return reads.ofCluster(
                call, ReadExecutor.Cost.POINT, (view, header) -> new Known(view.permissions(), header, null));
    }

    private static boolean isOldRevision(Throwable failure) {
        Throwable cause = KvException.causeOf(failure);
        return cause instanceof KvException.Rejected rejected && rejected.error() == KvError.AUTH_OLD_REVISION;
    }

    /**
     * Checks the password. An unknown user gets the same error as a wrong password, so that callers can't probe for
     * names.
     */
    private CompletableFuture<Void> checked(AuthenticateRequest request, Known known, RpcCall call) {
        if (!known.now().enabled()) {
            throw known.refusal(KvError.AUTH_NOT_ENABLED);
        }
        if (authentication.tokens() instanceof NoTokens) {
            throw new KvException.Rejected(KvError.AUTH_FAILED); // As in etcd, even the right password gets this.
        }
        User user = known.now().user(request.getName());
        // Only the client's own deadline counts the time in the queue of passwords.
        Duration left = Duration.ofNanos(call.deadlineNanos() - System.nanoTime());
        call.extend(PasswordHasher.TIMEOUT);
        CompletableFuture<Boolean> matches = authentication
                .passwords()
                .matches(request.getName(), request.getPassword(), hash(user), passwordCaller(call));
        call.propagateCancellationTo(matches);
        return matches.thenAccept(right -> {
            call.extend(left);
            if (!right) {
                call.markWrongPassword();
                throw known.refusal(KvError.AUTH_FAILED);
            }
        });
    }

    /** Callers that have not logged in count as one user for each host, so more connections gain a host nothing. */
    static PasswordHasher.Caller passwordCaller(RpcCall call) {
        ClientId client = call.clientId();
        if (client.user().isEmpty() && call.client() instanceof InetSocketAddress remote) {
            client = new ClientId("unknown@" + remote.getHostString(), remote);
        }
        Message request = call.request();
        return new PasswordHasher.Caller(
                client, request == null ? 0 : request.getSerializedSize(), call.deadlineNanos());
    }

    /** Returns the user's password hash, or null if the user does not exist or has no password. */
    private static @Nullable ByteString hash(@Nullable User user) {
        return user == null
                        || user.getOptions().getNoPassword()
                        || user.getPassword().isEmpty()
                ? null
                : user.getPassword();
    }

    private CompletableFuture<AuthenticateResponse> token(AuthenticateRequest request, Known known, RpcCall call) {
        AuthTokenProvider tokens = authentication.tokens();
        if (tokens instanceof JwtTokens jwt) {
            return CompletableFuture.completedFuture(AuthenticateResponse.newBuilder()
                    .setHeader(known.header())
                    .setToken(jwt.issue(request.getName(), known.now()))
                    .build());
        }
        SimpleTokens.NewToken token = ((SimpleTokens) tokens).generate();
        Command.Builder logIn = Command.newBuilder()
                .setAuthRevision(known.now().revision())
                .setLogIn(LogIn.newBuilder().setUser(request.getName()).setTokenHash(token.hash()));
        return writes.submit(logIn, Ack.ACK_QUORUM, call)
                .thenApply(done -> AuthenticateResponse.newBuilder()
                        .setHeader(done.header())
                        .setToken(token.text())
                        .build());
    }
}
