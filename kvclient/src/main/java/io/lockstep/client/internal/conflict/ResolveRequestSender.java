package io.lockstep.client.internal.conflict;

import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.ResolveResponse;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.share.VersionId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Sends the request that resolves a conflict. The version to keep may come from a site that accepts larger requests
 * than this one. So a request that is too large is repeated without its value, and refers to that version instead.
 */
public final class ResolveRequestSender {
    /** How a member and gRPC refuse a request for its size. */
    private static final Pattern TOO_LARGE = Pattern.compile("too large|larger than|exceeds maximum size");

    private ResolveRequestSender() {}

    public static CompletableFuture<ResolveResponse> send(RpcCaller caller, ResolveRequest request) {
        CompletableFuture<ResolveResponse> sent = caller.write(SharesGrpc.getResolveMethod(), request);
        return Futures.orElse(
                Futures.cancelling(
                        sent,
                        sent.thenApply(Optional::of)
                                .exceptionallyCompose(failure -> isTooLarge(failure)
                                        ? CompletableFuture.completedFuture(Optional.empty())
                                        : CompletableFuture.failedFuture(failure))),
                () -> caller.read(
                                SharesGrpc.getConflictsMethod(),
                                ConflictsRequest.newBuilder()
                                        .setKey(request.getKey())
                                        .build())
                        .thenCompose(found -> withoutValue(request, found)
                                .map(small -> caller.write(SharesGrpc.getResolveMethod(), small))
                                .orElse(sent)));
    }

    private static boolean isTooLarge(Throwable failure) {
        return Futures.cause(failure) instanceof DefiniteFailure refused
                && TOO_LARGE.matcher(String.valueOf(refused.getMessage())).find();
    }

    /** Refers to a version instead of carrying its value. Returns empty if no replaced version has that value. */
    private static Optional<ResolveRequest> withoutValue(ResolveRequest request, ConflictsResponse found) {
        return found.getConflictsList().stream()
                .flatMap(conflict -> conflict.getVersionsList().stream())
                .filter(version -> !version.getDeleted() && version.getValue().equals(request.getValue()))
                .map(version -> VersionId.newBuilder()
                        .setOrigin(version.getOrigin())
                        .setNumber(version.getNumber())
                        .build())
                .filter(request.getReplacesList()::contains)
                .findFirst()
                .map(kept -> ResolveRequest.newBuilder()
                        .setKey(request.getKey())
                        .addKeepsFirstOf(kept)
                        .addAllKeepsFirstOf(request.getReplacesList().stream()
                                .filter(id -> !id.equals(kept))
                                .toList())
                        .build());
    }
}
