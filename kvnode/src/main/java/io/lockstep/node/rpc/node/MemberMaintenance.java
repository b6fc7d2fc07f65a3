package io.lockstep.node.rpc.node;

import io.lockstep.api.StatusResponse;
import io.lockstep.node.datadir.backup.BackupPieces;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Maintenance that an operator can request of this member, and what the member reports about it. Any thread may call
 * these functions, and none blocks.
 *
 * @param defragment rewrites the state's files so that they hold only live data, in the background and without a time limit
 * @param logLevel sets the log level of this process. It throws {@link IllegalArgumentException} if there is no such
 *     level, and {@link UnsupportedOperationException} if the node is embedded in an application
 * @param wallMillis the time in milliseconds since 1970: that of most members, or else this member's own
 * @param status returns a status with only the fields about the archive, and the warnings about space and the clock
 */
public record MemberMaintenance(
        Supplier<CompletableFuture<Void>> defragment,
        Backups backups,
        LeaderMover leaderMover,
        Consumer<String> logLevel,
        LongSupplier wallMillis,
        Supplier<StatusResponse> status) {
    @FunctionalInterface
    public interface Backups {
        /**
         * Starts a backup of this member's state. The caller must close it.
         *
         * @param isCurrent if false, the backup records that it may lack acknowledged writes
         * @param forEtcdsClient whether it may have etcd's format, if the settings ask for that
         */
        CompletableFuture<BackupPieces> open(boolean isCurrent, boolean forEtcdsClient);
    }

    @FunctionalInterface
    public interface LeaderMover {
        /**
         * Transfers leadership to another member; completes once that member leads.
         *
         * @return fails with NOT_LEADER, BAD_LEADER_TRANSFEREE, LEADER_CHANGED, TIMEOUT
         */
        CompletableFuture<Void> move(long memberId, long deadlineNanos);
    }
}
