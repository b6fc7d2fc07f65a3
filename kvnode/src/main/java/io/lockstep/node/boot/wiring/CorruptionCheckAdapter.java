package io.lockstep.node.boot.wiring;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.serve.upkeep.CorruptionCheck;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.forward.StateHashRequest;
import io.lockstep.proto.forward.StateHashResponse;
import io.lockstep.proto.log.Command;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Connects the corruption check, which compares the members' state hashes, with the Raft group and the state. The check
 * has a thread of its own.
 */
final class CorruptionCheckAdapter implements CorruptionCheck.Cluster, AutoCloseable {
    private static final String KIND = "state-hash";
    private static final String STARTED = "started";
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(5);
    /** How many hash requests may be queued, from the current leader and from former ones. */
    private static final int MAX_WAITING = 4;

    private final StorageStage storage;
    private final ReplicationStage replication;
    private final ThreadPoolExecutor thread;
    private final CorruptionCheck check;

    CorruptionCheckAdapter(StorageStage storage, ReplicationStage replication, Duration interval) {
        this.storage = storage;
        this.replication = replication;
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                task -> MaintenanceTasks.newThread(task, "lockstep-compare"));
        thread.allowCoreThreadTimeOut(true);
        this.check = new CorruptionCheck(this, interval, thread, storage.clock);
        replication.group.messenger().handle(KIND, (from, payload) -> answer(payload));
        replication.group.messenger().handle(STARTED, (from, payload) -> {
            check.onStarted();
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        });
    }

    void onTick(long nowNanos) {
        check.onTick(nowNanos);
    }

    private CompletableFuture<ByteString> answer(ByteString payload) {
        StateHashRequest request;
        try {
            request = StateHashRequest.parseFrom(payload);
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
        return replication
                .gate
                .awaitRevision(request.getRevision(), Deadlines.after(WAIT_NANOS))
                .thenCompose(there -> check.answer(
                        new CorruptionCheck.HashRequest(request.getRevision(), request.getCompactRevision())))
                .thenApply(hash -> StateHashResponse.newBuilder()
                        .setKnown(hash.isPresent())
                        .setHash(hash.orElse(0))
                        .build()
                        .toByteString());
    }

    @Override
    public boolean hasLeader() {
        return replication.group.leadership().isKnown();
    }

    @Override
    public boolean leads() {
        return replication.group.leadership().self();
    }

    @Override
    public boolean isAlarmed() {
        return storage.state.alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT);
    }

    @Override
    public long self() {
        return storage.identity.memberId();
    }

    @Override
    public List<Long> others() {
        return replication.submitter.others();
    }

    @Override
    public ReadView view() {
        return storage.view();
    }

    @Override
    public CompletableFuture<?> caughtUp() {
        return replication.gate.awaitCluster(Deadlines.after(WAIT_NANOS));
    }

    @Override
    public CompletableFuture<Optional<Integer>> ask(
            long member, CorruptionCheck.HashRequest question, Duration timeout) {
        ByteString request = StateHashRequest.newBuilder()
                .setRevision(question.revision())
                .setCompactRevision(question.compactRevision())
                .build()
                .toByteString();
        return replication
                .group
                .messenger()
                .call(member, KIND, request, timeout)
                .thenApply(CorruptionCheckAdapter::hash);
    }

    @Override
    public void notifyLeader() {
        // Catch up first. Until this member has caught up, the other members would compute their hashes in vain.
        caughtUp().thenCompose(ready -> {
            long leader = replication.group.leadership().leaderId();
            return replication.group.messenger().call(leader, STARTED, ByteString.EMPTY, NOTIFY_TIMEOUT);
        });
    }

    private static Optional<Integer> hash(ByteString answer) {
        try {
            StateHashResponse response = StateHashResponse.parseFrom(answer);
            return response.getKnown() ? Optional.of(response.getHash()) : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<?> raiseAlarm(long member) {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(member)
                .setAlarm(AlarmType.CORRUPT)
                .build();
        return replication.proposer.propose(
                Command.newBuilder().setByCluster(true).setAlarm(request), Deadlines.after(WAIT_NANOS));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
