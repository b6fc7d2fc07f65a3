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
 * message.
 */
public final class SourceUserCopier {
    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final String NOT_COPIED = "the users can't be copied: ";

    private SourceUserCopier() {}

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
        return source.call(SitesGrpc.getUsersMethod(), SiteUsersRequest.getDefaultInstance(), ANSWER)
                .exceptionally(failure -> {
                    advice(failure).ifPresent(advice -> {
                        throw RemoteSiteDescriptions.refusal(NOT_COPIED + advice
                                + ", or create this site's own users and" + " run \"kv auth enable\"");
                    });
                    return null; // the keys wait for the users in any case
                });
    }

    /** Returns a line for the operator if the users could not be copied, and otherwise an empty string. Never fails. */
    static CompletableFuture<String> copy(LocalSiteContext self, SourceClient source) {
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
        return source.download(SitesGrpc.getUsersMethod(), request, ANSWER)
                .thenCompose(answer -> store(self, record, answer))
                .handle((done, failure) -> failure == null
                        ? ""
                        : NOT_COPIED + advice(failure).orElseGet(() -> FollowException.describe(failure)));
    }

    private static CompletableFuture<?> store(LocalSiteContext self, SiteRecord record, SiteUsersResponse answer) {
        if (answer.getHeader().getClusterId() != record.getSource().getClusterId()) {
            throw new FollowException("another cluster answers at the source's address");
        }
        if (!answer.hasUsers()) {
            return CompletableFuture.completedFuture(null);
        }
        try (ReadView view = self.views().get()) {
            self.setup()
                    .capacity()
                    .objectionToUsers(view.permissions().heapBytes(), AuthMemory.bytesOf(answer.getUsers()))
                    .ifPresent(why -> {
                        throw new FollowException(why);
                    });
        }
        return self.propose(Command.newBuilder()
                .setCopyUsers(CopyUsers.newBuilder().setEpoch(record.getEpoch()).setUsers(answer.getUsers())));
    }

    /** Returns what the operator must change; empty if the failure may pass by itself. */
    private static Optional<String> advice(Throwable failure) {
        return switch (SourceClient.codeOf(failure)) {
            case PERMISSION_DENIED -> Optional.of(StandbyAuthRules.GRANT_ROOT);
            case UNIMPLEMENTED ->
                Optional.of("the source is an etcd or older than 0.3.0, so follow it with --own-users");
            default -> Optional.empty();
        };
    }
}
