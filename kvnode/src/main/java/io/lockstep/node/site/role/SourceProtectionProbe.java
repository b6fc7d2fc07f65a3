package io.lockstep.node.site.role;

import io.grpc.Status;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthStatusRequest;
import io.lockstep.api.AuthStatusResponse;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.rules.SiteProbeResult;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.source.CallFailureMessages;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.site.SiteFitness;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out the protection of a source that does not report it: an etcd, or a release before 0.9.0. Such a source counts
 * as requiring client certificates if this member has one for it.
 *
 * @param known what this site has stored about the source's protection
 */
record SourceProtectionProbe(LocalSiteContext self, SourceClient client, Protection known) {
    private static final Duration RESPONSE = Duration.ofSeconds(3);

    /** Adds the protection to the result. If an etcd does not tell, it counts as silent. The future never fails. */
    CompletableFuture<SiteProbeResult> complete(SiteProbeResult probe) {
        SiteState source = probe.site();
        if (source == null || source.protection().hasCertificates()) {
            return CompletableFuture.completedFuture(probe);
        }
        CompletableFuture<Boolean> hasAuth = source.isEtcd()
                ? etcdHasAuth()
                : CompletableFuture.completedFuture(source.fitness().getAuthEnabled());
        return hasAuth.handle((users, failure) -> failure == null
                ? SiteProbeResult.at(with(source, users), probe.serves())
                : new SiteProbeResult(SiteProbeResult.Reachability.SILENT, null, CallFailureMessages.reason(failure)));
    }

    private SiteState with(SiteState source, boolean users) {
        boolean certificates = self.setup().security().presentsCertificate()
                && client.endpointUrl().startsWith("https://");
        SiteFitness fitness = source.fitness().toBuilder()
                .setAuthEnabled(users)
                .setProtection(Protection.newBuilder().setCertificates(certificates))
                .build();
        return new SiteState(source.site(), source.revision(), source.record(), fitness, source.isEtcd());
    }

    /** With auth, etcd may show its status only to root. */
    private CompletableFuture<Boolean> etcdHasAuth() {
        return client.call(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance(), RESPONSE)
                .thenApply(AuthStatusResponse::getEnabled)
                .exceptionallyCompose(failure -> switch (SourceClient.codeOf(failure)) {
                    case PERMISSION_DENIED -> CompletableFuture.completedFuture(true);
                    case UNIMPLEMENTED -> byLogIn();
                    default -> CompletableFuture.failedFuture(failure);
                });
    }

    /**
     * etcd 3.4 has no status, but says why it refuses a log-in without a name. With auth it logs each attempt, so it is
     * not asked again until the next request to follow.
     */
    private CompletableFuture<Boolean> byLogIn() {
        if (known.getUsers()) {
            return CompletableFuture.completedFuture(true);
        }
        return client.call(AuthGrpc.getAuthenticateMethod(), AuthenticateRequest.getDefaultInstance(), RESPONSE)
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
