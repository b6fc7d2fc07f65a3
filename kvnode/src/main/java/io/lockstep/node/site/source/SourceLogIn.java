package io.lockstep.node.site.source;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.AuthenticateResponse;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Logs in at the source with user and password. All calls share the token until the source refuses it. */
final class SourceLogIn {
    private static final long TIMEOUT_SECONDS = 5;
    private static final String NO_TOKEN = "";

    /** The error texts with which the source refuses a missing or outdated token. */
    private static final Set<String> REFUSALS = Set.of(KvError.USER_EMPTY.text(), KvError.AUTH_OLD_REVISION.text());

    private final SiteAccess access;
    /** Guarded by this: callers and event loops request the token. */
    private @Nullable CompletableFuture<String> token;

    SourceLogIn(SiteAccess access) {
        this.access = access;
    }

    /** @return the token, or an empty string if none is needed */
    synchronized CompletableFuture<String> token(Channel channel) {
        if (access.user().isEmpty()) {
            return CompletableFuture.completedFuture(NO_TOKEN);
        }
        if (token == null || token.isCompletedExceptionally()) {
            token = logIn(channel, access.user().get(), access.passwordFile().orElseThrow());
        }
        return token;
    }

    /** Like {@link #token(Channel)}, but fails at a call's deadline. The log-in continues for other calls. */
    CompletableFuture<String> token(Channel channel, long deadlineNanos) {
        return token(channel)
                .copy()
                .orTimeout(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException ? Status.DEADLINE_EXCEEDED.asRuntimeException() : failure));
    }

    /** Whether the call may succeed once this node has logged in again. */
    boolean isRefusal(Status status) {
        return access.user().isPresent()
                && (status.getCode() == Status.Code.UNAUTHENTICATED
                        || (status.getDescription() != null && REFUSALS.contains(status.getDescription())));
    }

    /**
     * Drops the refused token, so that the next call logs in again. Does nothing if another call has already replaced
     * the token.
     */
    synchronized void forget(String refused) {
        if (token != null
                && refused.equals(token.exceptionally(failure -> refused).getNow(null))) {
            token = null;
        }
    }

    synchronized void forgetAny() {
        token = null;
    }

    private static CompletableFuture<String> logIn(Channel channel, String user, Path passwordFile) {
        AuthenticateRequest request;
        try {
            request = AuthenticateRequest.newBuilder()
                    .setName(user)
                    .setPassword(
                            Files.readString(passwordFile).replace("\uFEFF", "").strip())
                    .build();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(Status.FAILED_PRECONDITION
                    .withDescription("--site-password-file \"" + passwordFile + "\" can't be read")
                    .asRuntimeException());
        }
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return UnaryCallFuture.of(channel.newCall(AuthGrpc.getAuthenticateMethod(), options), request)
                .thenApply(AuthenticateResponse::getToken)
                .exceptionally(failure -> {
                    Status status = Status.fromThrowable(KvException.causeOf(failure));
                    if (KvError.AUTH_NOT_ENABLED.text().equals(status.getDescription())) {
                        return NO_TOKEN;
                    }
                    throw status.asRuntimeException();
                });
    }
}
