package io.lockstep.node.serve.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ReadView;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The test acts as member 1 of three, and scripts the responses of the other two. */
class CorruptionCheckTest implements CorruptionCheck.Cluster {
    private static final int HASH = 7;

    private final long startNanos = System.nanoTime();
    private final Map<Long, CompletableFuture<Optional<Integer>>> responses = new TreeMap<>(Map.of(
            2L, CompletableFuture.completedFuture(Optional.of(HASH)),
            3L, CompletableFuture.completedFuture(Optional.of(HASH))));
    private final List<Long> asked = new ArrayList<>();
    private final List<Long> accused = new ArrayList<>();
    private boolean hasLeader = true;
    private boolean leads = true;
    private int told;

    private CorruptionCheck check(Duration interval) {
        return new CorruptionCheck(this, interval, Runnable::run, MaintenanceClock.SYSTEM);
    }

    /** Returns the node's clock at this many seconds after the start. */
    private long after(int seconds) {
        return startNanos + TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void membersThatStartTogether_areComparedOnce() {
        CorruptionCheck check = check(Duration.ZERO);
        check.onTick(after(0));
        check.onStarted();
        check.onStarted();
        assertThat(asked).as("they have time to start").isEmpty();

        check.onTick(after(5));
        check.onTick(after(60));
        assertThat(asked).containsExactly(2L, 3L);

        check.onStarted();
        check.onTick(after(65));
        assertThat(asked).as("another start").containsExactly(2L, 3L, 2L, 3L);
        assertThat(accused).isEmpty();
    }

    @Test
    void follower_tellsTheLeaderUntilItIsCompared() {
        leads = false;
        hasLeader = false;
        CorruptionCheck check = check(Duration.ofMinutes(10));
        check.onTick(after(5));
        hasLeader = true;
        check.onTick(after(6));
        assertThat(told).as("the leader has only just come").isZero();
        check.onTick(after(11));
        check.onTick(after(12));
        assertThat(told).isEqualTo(1);
        check.onTick(after(24));
        assertThat(told).isEqualTo(2);

        assertThat(check.answer(new CorruptionCheck.HashRequest(5, 0)).join()).hasValue(HASH);
        check.onTick(after(300));
        assertThat(told).isEqualTo(2);

        leads = true;
        check.onTick(after(300));
        assertThat(asked).as("compared a moment ago").isEmpty();
        check.onTick(after(700));
        assertThat(asked).containsExactly(2L, 3L);
    }

    @Test
    void memberWithOtherHistory_isAskedAgain_oneThatIsAwayIsNot() {
        responses.put(2L, CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER)));
        responses.put(3L, CompletableFuture.completedFuture(Optional.empty()));
        CorruptionCheck check = check(Duration.ZERO);
        check.onTick(after(5));
        check.onTick(after(6));
        assertThat(asked).containsExactly(2L, 3L);

        responses.put(3L, CompletableFuture.completedFuture(Optional.of(HASH)));
        check.onTick(after(20));
        check.onTick(after(60));
        assertThat(asked).containsExactly(2L, 3L, 2L, 3L);
    }

    @Test
    void responseThatIsLost_isAskedForAgain_notForEver() {
        responses.put(3L, CompletableFuture.failedFuture(new KvException.Unknown(KvError.TIMEOUT)));
        CorruptionCheck check = check(Duration.ZERO);
        for (int seconds = 5; seconds < 600; seconds++) {
            check.onTick(after(seconds));
        }
        assertThat(asked).filteredOn(member -> member == 3).hasSize(5);
    }

    @Test
    void memberThatDiffers_isAccused() {
        responses.put(3L, CompletableFuture.completedFuture(Optional.of(8)));
        check(Duration.ZERO).onTick(after(5));
        assertThat(accused).containsExactly(3L);
    }

    @Test
    void alarm_disarmedWhileTheMemberStillDiffers_isRaisedAgainAtOnce() {
        responses.put(3L, CompletableFuture.completedFuture(Optional.of(8)));
        CorruptionCheck check = check(Duration.ofHours(1));
        check.onTick(after(5));
        check.onTick(after(6));
        assertThat(asked).containsExactly(2L, 3L);

        accused.clear();
        check.onTick(after(7));

        assertThat(accused).containsExactly(3L);
    }

    @Override
    public boolean isAlarmed() {
        return !accused.isEmpty();
    }

    @Override
    public boolean hasLeader() {
        return hasLeader;
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public long self() {
        return 1;
    }

    @Override
    public List<Long> others() {
        return List.of(2L, 3L);
    }

    @Override
    public ReadView view() {
        return (ReadView) Proxy.newProxyInstance(
                ReadView.class.getClassLoader(),
                new Class<?>[] {ReadView.class},
                (view, method, arguments) -> switch (method.getName()) {
                    case "revision" -> 5L;
                    case "compactRevision" -> 0L;
                    case "hashKv" -> new ReadView.HashResult(HASH, 0, 5);
                    case "close" -> null;
                    default -> throw new AssertionError(method);
                });
    }

    @Override
    public CompletableFuture<?> caughtUp() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Optional<Integer>> ask(
            long member, CorruptionCheck.HashRequest request, Duration timeout) {
        asked.add(member);
        return responses.get(member);
    }

    @Override
    public void notifyLeader() {
        told++;
    }

    @Override
    public CompletableFuture<?> raiseAlarm(long member) {
        accused.add(member);
        return CompletableFuture.completedFuture(null);
    }
}
