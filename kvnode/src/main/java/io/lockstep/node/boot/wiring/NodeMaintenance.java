package io.lockstep.node.boot.wiring;

import io.lockstep.api.StatusResponse;
import io.lockstep.node.archive.write.Archiver;
import io.lockstep.node.raft.LogMover;
import io.lockstep.node.rpc.Backup;
import io.lockstep.node.rpc.MemberCare;
import io.lockstep.node.serve.members.LeaderMoves;
import io.lockstep.node.serve.read.ReadGate;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Passes operators' maintenance requests on to the parts that serve them. */
record NodeMaintenance(
        Defragmenter defragmenter,
        LeaderMoves moves,
        OpenBackups backups,
        ReadGate gate,
        Consumer<String> logLevel,
        ClockComparison clocks,
        LogMover logMover,
        Optional<Archiver> archiver)
        implements MemberCare {
    /** How long a backup waits until this member is known to be up to date. Without a majority it is made anyway. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(3);

    @Override
    public CompletableFuture<Void> compactFiles() {
        return defragmenter.compactFiles();
    }

    @Override
    public CompletableFuture<Backup> openBackup() {
        return gate.awaitCluster(System.nanoTime() + CATCH_UP_NANOS)
                .handle((index, failure) -> failure == null)
                .thenCompose(backups::open);
    }

    @Override
    public CompletableFuture<Void> moveLeader(long memberId, long deadlineNanos) {
        return moves.move(memberId, deadlineNanos);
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
    public String logNote() {
        return logMover.note();
    }

    @Override
    public StatusResponse archiveStatus() {
        StatusResponse.Builder status = StatusResponse.newBuilder();
        archiver.ifPresent(own -> status.setArchiveLagMillis(own.lagMillis()).setArchiveProblem(own.problem()));
        return status.build();
    }
}
