package io.lockstep.node.boot.wiring;

import io.lockstep.api.StatusResponse;
import io.lockstep.node.archive.write.Archiver;
import io.lockstep.node.rpc.BackupChunkSource;
import io.lockstep.node.rpc.MemberMaintenance;
import io.lockstep.node.serve.members.LeadershipTransfers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Passes operators' maintenance requests on to the parts that serve them. */
record MaintenanceAdapter(
        Defragmenter defragmenter,
        LeadershipTransfers transfers,
        BackupCheckpoints backups,
        Consumer<String> logLevel,
        ClockSkewMonitor clocks,
        Optional<Archiver> archiver)
        implements MemberMaintenance {
    @Override
    public CompletableFuture<Void> compactFiles() {
        return defragmenter.compactFiles();
    }

    @Override
    public CompletableFuture<BackupChunkSource> openBackup(boolean forEtcdsClient) {
        return backups.open(true, forEtcdsClient);
    }

    @Override
    public CompletableFuture<BackupChunkSource> openStaleBackup(boolean forEtcdsClient) {
        return backups.open(false, forEtcdsClient);
    }

    @Override
    public CompletableFuture<Void> moveLeader(long memberId, long deadlineNanos) {
        return transfers.move(memberId, deadlineNanos);
    }

    @Override
    public void setLogLevel(String level) {
        logLevel.accept(level);
    }

    @Override
    public long wallMillis() {
        return clocks.commonMillis();
    }

    @Override
    public String clockWarning() {
        return clocks.warning();
    }

    @Override
    public StatusResponse archiveStatus() {
        StatusResponse.Builder status = StatusResponse.newBuilder();
        archiver.ifPresent(own -> status.setArchiveLagMillis(own.lagMillis()).setArchiveProblem(own.problem()));
        return status.build();
    }
}
