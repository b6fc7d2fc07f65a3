package io.lockstep.node.serve.upkeep;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.forward.StateHashRequest;
import io.lockstep.proto.forward.StateHashResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Carries the requests and responses of the {@link CorruptionCheck} between the members, and owns the thread that
 * computes the hashes.
 */
public final class StateHashExchange implements CorruptionCheck.Cluster, AutoCloseable {
    private static final String KIND = "state-hash";
    private static final String STARTED = "started";
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(5);
    /** How many hash requests may be queued, from the current leader and from former ones. */
    private static final int MAX_WAITING = 4;

    private final LocalMember member;
    private final AlarmProposer alarms;
    private final ThreadPoolExecutor thread;
    private final CorruptionCheck check;

    public StateHashExchange(LocalMember member, AlarmProposer alarms, Duration interval, ThreadFactory threads) {
        this.alarms = alarms;
        this.member = member;
        this.thread =
                new ThreadPoolExecutor(1, 1, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), threads);
        thread.allowCoreThreadTimeOut(true);
        this.check = new CorruptionCheck(this, interval, thread, member.clock());
        member.messenger().handle(KIND, (from, payload) -> answer(payload));
        member.messenger().handle(STARTED, (from, payload) -> {
            check.onStarted();
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        });
    }

    public void onTick(long nowNanos) {
        check.onTick(nowNanos);
    }

    private CompletableFuture<ByteString> answer(ByteString payload) {
        StateHashRequest request;
        try {
            request = StateHashRequest.parseFrom(payload);
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
        return member.gate()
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
        return member.leadership().isKnown();
    }

    @Override
    public boolean leads() {
        return member.leads();
    }

    @Override
    public boolean isAlarmed() {
        return member.isRaised(AlarmType.CORRUPT);
    }

    @Override
    public long self() {
        return member.id();
    }

    @Override
    public List<Long> others() {
        return member.others();
    }

    @Override
    public ReadView view() {
        return member.view();
    }

    @Override
    public CompletableFuture<?> caughtUp() {
        return member.gate().awaitCluster(Deadlines.after(WAIT_NANOS));
    }

    @Override
    public CompletableFuture<Optional<Integer>> ask(
            long memberId, CorruptionCheck.HashRequest question, Duration timeout) {
        ByteString request = StateHashRequest.newBuilder()
                .setRevision(question.revision())
                .setCompactRevision(question.compactRevision())
                .build()
                .toByteString();
        return member.messenger()
                .call(memberId, KIND, request, timeout)
                .thenApply(response -> LocalMember.parse(StateHashResponse.parser(), response))
                .thenApply(response -> response.getKnown() ? Optional.of(response.getHash()) : Optional.empty());
    }

    @Override
    public void notifyLeader() {
        // Catch up first. Until this member has caught up, the other members would compute their hashes in vain.
        caughtUp().thenCompose(ready -> {
            long leader = member.leadership().leaderId();
            return member.messenger().call(leader, STARTED, ByteString.EMPTY, NOTIFY_TIMEOUT);
        });
    }

    @Override
    public CompletableFuture<?> raiseAlarm(long memberId) {
        return alarms.raiseCorrupt(memberId, Deadlines.after(WAIT_NANOS));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
