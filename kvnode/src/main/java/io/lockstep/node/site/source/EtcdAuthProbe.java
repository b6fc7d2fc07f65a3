package io.lockstep.node.site.source;

import io.grpc.Status;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthStatusRequest;
import io.lockstep.api.AuthStatusResponse;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Asks an etcd whether it has auth enabled. */
final class EtcdAuthProbe {
    private EtcdAuthProbe() {}

    /** With auth, etcd may show its status only to root. The future fails if etcd's response proves nothing. */
    static CompletableFuture<Boolean> isEnabled(SourceClient etcd, Duration timeout) {
        return etcd.call(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance(), timeout)
                .thenApply(AuthStatusResponse::getEnabled)
                .exceptionallyCompose(failure -> switch (SourceClient.codeOf(failure)) {
                    case PERMISSION_DENIED -> CompletableFuture.completedFuture(true);
                    case UNIMPLEMENTED -> byLogIn(etcd, timeout);
                    default -> CompletableFuture.failedFuture(failure);
                });
    }

    /** etcd 3.4 has no status, but says why it refuses a log-in without a name. */
    private static CompletableFuture<Boolean> byLogIn(SourceClient etcd, Duration timeout) {
        return etcd.call(AuthGrpc.getAuthenticateMethod(), AuthenticateRequest.getDefaultInstance(), timeout)
                .thenApply(token -> true)
                .exceptionallyCompose(failure -> {
                    Status status = Status.fromThrowable(KvException.causeOf(failure));
                    boolean isOn = KvError.AUTH_FAILED.text().equals(status.getDescription());
                    boolean isOff = KvError.AUTH_NOT_ENABLED.text().equals(status.getDescription())
                            || status.getCode() == Status.Code.UNIMPLEMENTED;
                    return isOn || isOff
                            ? CompletableFuture.completedFuture(isOn)
                            : CompletableFuture.failedFuture(failure);
                });
    }
}
