package io.lockstep.node.rpc;

import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberList;
import java.util.concurrent.CompletableFuture;

/** The only access to the cluster that a node has while the member list lacks its address. Any thread may call. */
public interface MemberListRelay {
    /** Returns the error for all other calls. */
    KvException refusal();

    /**
     * Asks another member for the cluster's current member list.
     *
     * @param command an authorized update of this member, which is made first; or the default instance
     */
    CompletableFuture<MemberList> send(Command command, long deadlineNanos);
}
