package io.lockstep.node.rpc;

import io.lockstep.api.StatusResponse;
import java.util.concurrent.CompletableFuture;

/** Maintenance that an operator can request of this member. Any thread may call, and no method blocks. */
public interface MemberMaintenance {
    /** Rewrites the state's files so that they hold only live data. Runs in the background, without a time limit. */
    CompletableFuture<Void> compactFiles();

    /**
     * Starts a backup of this member's state, which the caller knows to be up to date. The caller must close it.
     *
     * @param forEtcdsClient whether it may have etcd's format, if the settings ask for that
     */
    CompletableFuture<BackupChunkSource> openBackup(boolean forEtcdsClient);

    /** Like {@link #openBackup}, but the backup records that it may lack acknowledged writes. */
    default CompletableFuture<BackupChunkSource> openStaleBackup(boolean forEtcdsClient) {
        return openBackup(forEtcdsClient);
    }

    /**
     * Transfers leadership to another member; completes once that member leads.
     *
     * @return fails with NOT_LEADER, BAD_LEADER_TRANSFEREE, LEADER_CHANGED, TIMEOUT
     */
    CompletableFuture<Void> moveLeader(long memberId, long deadlineNanos);

    /**
     * Sets the log level of this process.
     *
     * @throws IllegalArgumentException if there is no such level
     * @throws UnsupportedOperationException if the node is embedded in an application
     */
    void setLogLevel(String level);

    /** Returns the time in milliseconds since 1970: that of most members, or else this member's own. */
    long wallMillis();

    /** Returns a warning about a clock that seems wrong, or an empty string. It is printed after the member's name. */
    default String clockWarning() {
        return "";
    }

    /** Returns a status with only the fields about the archive. */
    default StatusResponse archiveStatus() {
        return StatusResponse.getDefaultInstance();
    }
}
