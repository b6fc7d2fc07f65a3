package io.lockstep.node.site.role;

import com.google.protobuf.ByteString;
import io.lockstep.node.site.follow.FollowException;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.StandbyAuthRules;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.auth.AuthMemory;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CopyUsers;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteUsers;
import io.lockstep.proto.site.SiteUsersRequest;
import io.lockstep.proto.site.SiteUsersResponse;
import io.lockstep.proto.site.SitesGrpc;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Copies the source's users and roles, if this site's record says so. They are few, so all are sent in one
 * message. One copy runs at a time, so that a slow one can't bring back older users. Any thread may call.
 */
public final class SourceUserCopier {
    private static final Duration RESPONSE = Duration.ofSeconds(3);
    private static final String NOT_COPIED = "the users can't be copied: ";

    private final LocalSiteContext self;

    /** The newest copy. This field and the next are guarded by this. */
    private CompletableFuture<String> last = CompletableFuture.completedFuture("");

    /** Whether the newest copy has yet to start, so that further callers can share it. */
    private boolean isQueued;

    public SourceUserCopier(LocalSiteContext self) {
        this.self = self;
    }

    /** Returns the digest by which a source tells whether a standby has the same users. */
    public static ByteString digest(SiteUsers users) {
        try {
            return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(users.toByteArray()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** Fails with SITE_REFUSED if the source denies this site its users. Stores nothing. */
    static CompletableFuture<?> requireAllowed(SourceClient source) {
        return source.call(SitesGrpc.getUsersMethod(), SiteUsersRequest.getDefaultInstance(), RESPONSE)
                .exceptionally(failure -> {
                    advice(failure).ifPresent(advice -> {
                        throw RemoteSiteDescriptions.refusal(NOT_COPIED + advice
                                + ", or create this site's own users and" + " run \"kv auth enable\"");
                    });
                    return null; // the keys wait for the users in any case
                });
    }

    /** Returns a line for the operator if the users could not be copied, and otherwise an empty string. Never fails. */
    CompletableFuture<String> copy(SourceClient source) {
        return enqueue(source).exceptionally(SourceUserCopier::describe);
    }

    /**
     * Completes once this site may accept the changes that the source has made so far. Fails with {@link FollowException}
     * if they must wait for the users: see {@link StandbyAuthRules}.
     */
    public CompletableFuture<?> copyBeforeKeys(SourceClient source) {
        return enqueue(source).handle((problem, failure) -> {
            if (failure != null) {
                throw new FollowException(describe(failure));
            }
            if (!problem.isEmpty() && StandbyAuthRules.needsUsersFirst(self.state())) {
                throw new FollowException(problem);
            }
            return problem;
        });
    }

    private static String describe(Throwable failure) {
        return NOT_COPIED + FollowException.describe(failure);
    }

    private synchronized CompletableFuture<String> enqueue(SourceClient source) {
        if (!isQueued) {
            isQueued = true;
            last = last.exceptionally(failure -> "").thenCompose(previous -> start(source));
        }
        return last;
    }

    /** Returns a problem that only the operator can solve, or an empty string. Fails if a retry may succeed. */
    private synchronized CompletableFuture<String> start(SourceClient source) {
        isQueued = false;
        SiteRecord record;
        SiteUsers own;
        try (ReadView view = self.views().get()) {
            record = view.site();
            if (!record.getCopiesUsers()) {
                return CompletableFuture.completedFuture("");
            }
            own = view.permissions().all();
        }
        SiteUsersRequest request =
                SiteUsersRequest.newBuilder().setKnownDigest(digest(own)).build();
        return source.download(SitesGrpc.getUsersMethod(), request, RESPONSE)
                .thenCompose(response -> store(record, response))
                .exceptionally(failure -> NOT_COPIED + advice(failure).orElseThrow(() -> FollowException.of(failure)));
    }

    private CompletableFuture<String> store(SiteRecord record, SiteUsersResponse response) {
        if (response.getHeader().getClusterId() != record.getSource().getClusterId()) {
            throw new FollowException("another cluster answers at the source's address");
        }
        if (!response.hasUsers()) {
            return CompletableFuture.completedFuture("");
        }
        try (ReadView view = self.views().get()) {
            if (!StandbyAuthRules.mayStore(view.site(), view.permissions().enabled(), response.getUsers())) {
                return CompletableFuture.completedFuture("");
            }
            Optional<String> objection = self.setup()
                    .capacity()
                    .objectionToUsers(view.permissions().heapBytes(), AuthMemory.bytesOf(response.getUsers()));
            if (objection.isPresent()) {
                return CompletableFuture.completedFuture(NOT_COPIED + objection.get());
            }
        }
        return self.propose(Command.newBuilder()
                        .setCopyUsers(CopyUsers.newBuilder()
                                .setEpoch(record.getEpoch())
                                .setUsers(response.getUsers())))
                .thenApply(done -> "");
    }

    /** Returns what the operator must change; empty if the failure may pass by itself. */
    private static Optional<String> advice(Throwable failure) {
        return switch (SourceClient.codeOf(failure)) {
            case PERMISSION_DENIED -> Optional.of(StandbyAuthRules.GRANT_ROOT);
            case UNIMPLEMENTED -> Optional.of("the source is an etcd, so follow it with --own-users");
            default -> Optional.empty();
        };
    }
}
