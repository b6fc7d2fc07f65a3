package io.lockstep.node.site.role;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.node.site.follow.FollowException;
import io.lockstep.node.site.source.SourceClient;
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
import java.util.concurrent.CompletableFuture;

/**
 * Copies the source's users and roles, if the operator has asked for that. They are few, so all are sent in one
 * message.
 */
public final class SourceUserCopier {
    private static final Duration ANSWER = Duration.ofSeconds(3);

    private SourceUserCopier() {}

    /** Returns the digest by which a source tells whether a standby has the same users. */
    public static ByteString digest(SiteUsers users) {
        try {
            return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(users.toByteArray()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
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
                .handle((done, failure) -> failure == null ? "" : "the users can't be copied: " + why(failure));
    }

    private static CompletableFuture<?> store(LocalSiteContext self, SiteRecord record, SiteUsersResponse answer) {
        if (!answer.hasUsers()
                || answer.getHeader().getClusterId() != record.getSource().getClusterId()) {
            return CompletableFuture.completedFuture(null);
        }
        return self.propose(Command.newBuilder()
                .setCopyUsers(CopyUsers.newBuilder().setEpoch(record.getEpoch()).setUsers(answer.getUsers())));
    }

    private static String why(Throwable failure) {
        return SourceClient.codeOf(failure) == Status.Code.PERMISSION_DENIED
                ? "give the user of --site-user or --site-cert the role root at the source"
                : FollowException.describe(failure);
    }
}
