package io.lockstep.node.base.admission;

import static io.lockstep.node.base.admission.TestAdmission.GREEDY;
import static io.lockstep.node.base.admission.TestAdmission.MODEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.Seeds;
import io.lockstep.node.base.admission.Claim.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Herds, greedy clients and overload on simulated time. After each step the accounts are right, the bounds hold, and no
 * call waits past its time.
 */
class FairQueueSimulationTest {
    private static final int CAPACITY = 64;
    private static final int MAX_WAITING = 400;
    private static final int MAX_WAITING_WEIGHT = 4_000;
    private static final int MAX_WAIT_MILLIS = 200;
    private static final int NO_DEADLINE = 1_000_000;

    private final FairQueue queue = new FairQueue(
            new BudgetLimits(CAPACITY, MAX_WAITING, MAX_WAITING_WEIGHT, Duration.ofMillis(MAX_WAIT_MILLIS)),
            claim -> ((Call) claim).onDecided());
    private final List<Call> open = new ArrayList<>();
    private long capacity = CAPACITY;
    private int millis;

    private final class Call extends Claim {
        final int arrivedMillis = millis;
        final int workMillis;
        final int timeoutMillis;
        int waitedMillis = -1;

        Call(ClientId client, long weight, int workMillis, int timeoutMillis) {
            super(client, weight);
            this.workMillis = workMillis;
            this.timeoutMillis = timeoutMillis;
        }

        void onDecided() {
            assertThat(waitedMillis).as("decided once").isNegative();
            waitedMillis = millis - arrivedMillis;
            if (state == State.HELD) {
                assertThat(queue.used()).isLessThanOrEqualTo(Math.max(capacity, weight));
            }
        }

        boolean isRefused() {
            return state == State.REFUSED;
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("admission.seeds", Seeds.scaled(5)));
    }

    /** The clock overflows during each run. */
    private static long nanos(long millis) {
        return Long.MAX_VALUE + (millis - 100) * 1_000_000;
    }

    private Call call(ClientId client, long weight, int workMillis, int timeoutMillis) {
        Call call = new Call(client, weight, workMillis, timeoutMillis);
        open.add(call);
        if (queue.tryStart(call)) {
            call.onDecided();
        } else {
            queue.enqueue(call, nanos(millis + timeoutMillis), nanos(millis));
        }
        return call;
    }

    private List<Call> calls(State state) {
        return open.stream().filter(call -> call.state == state).toList();
    }

    private static long weight(List<Call> calls) {
        return calls.stream().mapToLong(call -> call.weight).sum();
    }

    private void step() {
        millis++;
        calls(State.HELD).stream()
                .filter(call -> millis >= call.arrivedMillis + call.waitedMillis + call.workMillis)
                .forEach(queue::release);
        queue.advance(nanos(millis));
        open.removeIf(call -> call.isRefused() || call.state == State.RELEASED);

        List<Call> waiting = calls(State.WAITING);
        assertThat(queue.used()).isEqualTo(weight(calls(State.HELD)));
        assertThat(queue.waiting()).isEqualTo(waiting.size()).isLessThanOrEqualTo(MAX_WAITING);
        assertThat(weight(waiting)).isLessThanOrEqualTo(MAX_WAITING_WEIGHT);
        assertThat(waiting)
                .allMatch(call -> queue.used() > 0
                        && millis - call.arrivedMillis <= Math.min(MAX_WAIT_MILLIS, call.timeoutMillis * 3 / 4));
    }

    private void drain() {
        while (!open.isEmpty()) {
            step();
        }
        assertThat(queue.remembersClients()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyCalls_cancelledAndResized_keepTheBounds(long seed) {
        Random random = new Random(seed);
        while (millis < 1_000) {
            for (int i = random.nextInt(random.nextInt(100) == 0 ? 800 : 3); i > 0; i--) {
                ClientId client = new ClientId("u".repeat(random.nextInt(3)), random.nextInt(5));
                call(client, random.nextInt(1 << random.nextInt(8)), random.nextInt(9), random.nextInt(500));
            }
            if (!open.isEmpty()) {
                queue.release(open.get(random.nextInt(open.size())));
                queue.reweigh(open.get(random.nextInt(open.size())), random.nextInt(20));
            }
            if (random.nextInt(50) == 0) {
                capacity = random.nextInt(2 * CAPACITY);
                queue.resize(capacity);
            }
            step();
        }
        drain();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void herd_thatCallsAgainWithoutPause_isNeverRefused(long seed) {
        Random random = new Random(seed);
        List<Call> herd = new ArrayList<>();
        for (int i = 0; i < MAX_WAITING; i++) {
            herd.add(call(new ClientId("", i), 1, random.nextInt(40), NO_DEADLINE));
        }
        while (millis < 3 * MAX_WAIT_MILLIS) {
            step();
            herd.replaceAll(last ->
                    last.state == State.RELEASED ? call(last.client, 1, random.nextInt(40), NO_DEADLINE) : last);
        }
        assertThat(herd).noneMatch(Call::isRefused);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void modestClient_nextToAGreedyConnectionOrUser_waitsForAtMostOneCall(long seed) {
        Random random = new Random(seed);
        List<Call> modest = new ArrayList<>();
        while (millis < 3 * MAX_WAIT_MILLIS) {
            for (int i = 0; i < 10; i++) {
                call(seed % 2 == 0 ? GREEDY : new ClientId("greedy", random.nextInt()), 16, 10, NO_DEADLINE);
            }
            if (millis % 25 == 0) {
                modest.add(call(MODEST, 16, 1, 100));
            }
            step();
        }
        drain();
        assertThat(modest).allMatch(call -> !call.isRefused() && call.waitedMillis <= 10);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void overload_thatLasts_isRefusedAtOnceAndKeepsTheThroughput(long seed) {
        Random random = new Random(seed);
        List<Call> calls = new ArrayList<>();
        while (millis < 1_500) {
            for (int i = 0; i < 5; i++) {
                calls.add(call(new ClientId("", random.nextInt(1_000)), 8, 16, NO_DEADLINE));
            }
            step();
        }
        drain();
        List<Call> late = calls.subList(calls.size() - 5_000, calls.size());
        assertThat(late.stream().filter(call -> !call.isRefused()).count()).isGreaterThan(450);
        assertThat(late.stream()
                        .filter(call -> call.isRefused() && call.waitedMillis == 0)
                        .count())
                .isGreaterThan(4_000);
    }

    @Test
    void client_thatNeverReleases_leavesSpace() {
        for (int i = 0; i < 2 * CAPACITY; i++) {
            call(GREEDY, 1, NO_DEADLINE, NO_DEADLINE);
        }
        assertThat(call(MODEST, 4, 1, 10).state).isEqualTo(State.HELD);
    }

    @Test
    void user_withManyConnections_leavesSpace() {
        for (int i = 0; i < 2 * CAPACITY; i++) {
            call(new ClientId("greedy", i), 1, NO_DEADLINE, NO_DEADLINE);
        }
        assertThat(call(MODEST, 2, 1, 10).state).isEqualTo(State.HELD);
    }

    @Test
    void fullQueue_evictsFromTheLargestBacklog_andNotTheNewcomer() {
        for (int i = 0; i < CAPACITY + MAX_WAITING; i++) {
            call(GREEDY, 1, NO_DEADLINE, NO_DEADLINE);
        }

        assertThat(call(MODEST, CAPACITY, 1, 10).state).isEqualTo(State.WAITING);
    }
}
