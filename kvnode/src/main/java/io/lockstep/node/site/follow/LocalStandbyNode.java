package io.lockstep.node.site.follow;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceHeadRevision;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What {@link SourceFollower} needs from the local node. Any thread may call these methods. */
public interface LocalStandbyNode {
    /** Whether this member leads its cluster. Only the leader replicates the source's changes. */
    boolean leads();

    /** Returns this site's newest revision. */
    long revision();

    /** Returns this site's compact revision. */
    long compactRevision();

    /**
     * Returns the average number of keys that recent revisions changed, or 0 if too little history is kept to tell.
     * Reads the disk.
     */
    double keysPerRevision();

    /** Returns this site's record as of the newest view. */
    SiteRecord site();

    /** Proposes a command: see {@link io.lockstep.node.serve.propose.Proposer#propose}. */
    CompletableFuture<CommandResult> propose(Command.Builder command, long deadlineNanos);

    /** Whether this site has a lease with this id but a different TTL. */
    boolean hasOtherTtl(long id, long ttlSeconds);

    /** Checks that the source has this site's history: see {@code SourceHistoryVerifier}. */
    CompletableFuture<SourceHeadRevision> verify(SourceClient source);

    /** Copies the source's current users, if this site copies them: see {@code SourceUserCopier}. */
    CompletableFuture<?> copyUsers(SourceClient source);

    /** Whether the key is below a prefix that this site inherits. */
    boolean isShared(ByteString key);

    /** Copies the rows of the source's shared prefixes: see {@code SourceShareCopier}. */
    CompletableFuture<Long> inherit(SourceClient source);

    /** Returns the number of keys that readers see, which excludes those of an incomplete copy. */
    long keyCount();

    /**
     * Lists keys in order, without their values. Includes the keys of an incomplete copy, which readers don't see yet.
     * Reads the disk.
     *
     * @param from the key to start at, inclusive
     * @param maxBytes the size after which the list ends; it is empty only if there are no more keys
     */
    List<KeyValue> keys(ByteString from, int maxBytes);
}
