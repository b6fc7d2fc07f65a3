package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Recipes that have the same name, and other keys below a name. */
@Tag("full")
final class SharedNamesTest extends WithCompetingClients {
    SharedNamesTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    /** Each recipe is taken without waiting, and throws {@link Busy} or returns false if it can't be had. */
    enum Recipe {
        MUTEX(keys -> keys.mutex("r").tryLock()),
        LOCK(keys -> keys.lock("r", keys.openLease(TTL), Duration.ZERO).isHeld()),
        CAMPAIGN(keys ->
                keys.campaign("r", "me", keys.openLease(TTL), Duration.ZERO).isLeader()),
        READ(keys -> keys.readLock("r", keys.openLease(TTL), Duration.ZERO).isHeld()),
        WRITE(keys -> keys.writeLock("r", keys.openLease(TTL), Duration.ZERO).isHeld()),
        ONE_OF_1(keys -> keys.permit("r", 1, keys.openLease(TTL), Duration.ZERO).isHeld()),
        ONE_OF_2(keys -> keys.permit("r", 2, keys.openLease(TTL), Duration.ZERO).isHeld()),
        ONE_OF_3(keys -> keys.permit("r", 3, keys.openLease(TTL), Duration.ZERO).isHeld());

        private final Predicate<Keyspace> take;

        Recipe(Predicate<Keyspace> take) {
            this.take = take;
        }

        boolean isTaken(Keyspace keys) {
            try {
                return take.test(keys);
            } catch (Busy others) {
                return false;
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void recipe_thatIsHeld_admitsOnlyItsOwnKindWithSpaceLeft(Recipe first) {
        Keyspace rival = rival();
        assertThat(first.isTaken(keys)).isTrue();

        List<Recipe> admitted = Stream.of(Recipe.values())
                .filter(second -> second.isTaken(rival))
                .toList();

        boolean shares = Set.of(Recipe.READ, Recipe.ONE_OF_2, Recipe.ONE_OF_3).contains(first);
        assertThat(admitted).isEqualTo(shares ? List.of(first) : List.of());
    }

    @ParameterizedTest
    @EnumSource
    void recipe_andALatch_excludeEachOther(Recipe other) throws InterruptedException {
        LeaderLatch latch = keys.latch("r").start();
        assertThat(latch.await(LONG)).isTrue();
        assertThat(other.isTaken(rival())).isFalse();

        latch.stop();
        awaitKeys("r/", 0);
        assertThat(other.isTaken(rival())).isTrue();
        assertThat(latch.start().await(Duration.ofMillis(100))).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void otherLeasedKeys_belowTheName_areNoCallers(Recipe recipe) {
        for (String key : List.of("r/session", "r/17", "r/cafe", "r/write/note", "r/read/1-1", "r/permit/2-2")) {
            keys.put(key, "data", TTL);
        }
        keys.mutex("r/18").lock();
        keys.writeLock("r/19", keys.openLease(TTL), LONG);
        assertThat(keys.leader("r")).isEmpty();

        assertThat(recipe.isTaken(keys)).isTrue();
        assertThat(Recipe.MUTEX.isTaken(rival())).isFalse();
    }

    @Test
    void candidate_behindAWriter_leadsOnlyAfterIt() throws Exception {
        keys.put("r/session", "not a leader", TTL);
        List<String> leaders = new CopyOnWriteArrayList<>();
        keys.observeLeader(
                "r", leader -> leaders.add(leader.map(KeyValue::value).orElse("nobody")));
        Lock writer = keys.writeLock("r", keys.openLease(TTL), LONG);
        CompletableFuture<Leadership> candidate = keys.async().campaign("r", "me", keys.openLease(TTL), LONG);
        awaitKeys("r/", 3);
        until(() -> !leaders.isEmpty());
        assertThat(keys.leader("r")).isEmpty();

        writer.close();

        assertThat(result(candidate).isLeader()).isTrue();
        until(() -> leaders.size() == 2);
        assertThat(leaders).containsExactly("nobody", "me");
    }

    @Test
    void permit_ofAnotherNumber_saysSo() {
        Lease lease = keys.openLease(TTL);
        keys.permit("r", 2, lease, LONG);

        assertThatThrownBy(() -> keys.permit("r", 5, lease, Duration.ZERO))
                .isInstanceOf(Busy.class)
                .hasMessageEndingWith("another caller says that the number of permits is 2, not 5");
    }

    @Test
    void party_ofAnotherNumber_isRefusedAndOpensNothing() throws Exception {
        Lease lease = keys.openLease(TTL);
        CompletableFuture<Barrier> first = keys.barrier("r", 2).enterAsync(lease, LONG);
        awaitKeys("r/party/", 1);

        assertThatThrownBy(() -> keys.barrier("r", 1).enter(lease, LONG))
                .isExactlyInstanceOf(DefiniteFailure.class)
                .hasMessageStartingWith("a party waits at this barrier for 2 parties, not 1");
        assertThat(first).isNotDone();
        assertThat(Recipe.MUTEX.isTaken(keys)).isTrue();
        keys.barrier("r", 2).enter(lease, LONG);
        result(first);
    }

    @Test
    void holdersKey_thatAPutTakesOffItsLease_passesNoFenceAndIsLost() throws Exception {
        Lock first = keys.lock("r", keys.openLease(TTL), LONG);
        keys.put(keys.list("r/").iterator().next().key(), "by mistake");

        Lock second = rival().lock("r", rival().openLease(TTL), LONG);

        assertThat(keys.commit(Txn.when(first.held())).succeeded()).isFalse();
        assertThat(keys.commit(Txn.when(second.held())).succeeded()).isTrue();
        result(first.lost());
        awaitKeys("r/", 1);
    }

    @Test
    void waitersKey_thatAPutTakesOffItsLease_neverGetsTheLock() {
        Lock holder = keys.lock("r", keys.openLease(TTL), LONG);
        String held = keys.list("r/").iterator().next().key();
        CompletableFuture<Lock> waiter = keys.async().lock("r", keys.openLease(TTL), LONG);
        awaitKeys("r/", 2);
        for (KeyValue key : keys.list("r/")) {
            if (!key.key().equals(held)) {
                keys.put(key.key(), "");
            }
        }

        holder.close();

        assertThatThrownBy(() -> result(waiter)).hasMessageContaining("the place in the queue is gone");
    }
}
