package io.lockstep.client.internal.lock;

import static io.lockstep.fixtures.Requests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.fixtures.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Participants arrive, look and leave in random order, and look late. Nobody has a turn too early, and when nothing moves
 * any more, nobody is left waiting whose turn has come.
 */
class AcquireRulesSimulationTest {
    private static final int STEPS = 400;
    private static final WaiterKeyLayout NAME = new WaiterKeyLayout(bytes("name"));

    private final FakeStore store = new FakeStore();
    private final List<Participant> all = new ArrayList<>();
    private int arrivals;
    /** How many events the store would have sent to those who wait. */
    private int events;

    private final class Participant {
        final ByteString key;
        final AcquireRule rule;
        final boolean exclusive;
        final long created;
        private AcquireRule.Verdict verdict;
        /** It was woken, and has not looked since. */
        private boolean awake;

        Participant(String kind, ByteString value, AcquireRule rule, boolean exclusive) {
            String segment = kind.isEmpty() ? "" : kind + "/";
            this.key = bytes("name/" + segment + "1-" + new Random(++arrivals).nextInt(1000) + "0" + arrivals);
            this.rule = rule;
            this.exclusive = exclusive;
            this.created = store.put(key, value);
            all.add(this);
            follow(rule.decide(created, store.readQueue(rule, 0)));
        }

        boolean hasTurn() {
            return verdict instanceof AcquireRule.Acquired;
        }

        /** Makes the change that the last read has led to, if it still may, or reads again. */
        void act() {
            if (verdict instanceof AcquireRule.Change change) {
                verdict = new AcquireRule.AwaitDeletion(KeyRange.single("nothing"), Set.of());
                if (store.holds(Txn.when(change.condition()).toRequest().getCompare(0))) {
                    run(change.step());
                }
                return;
            }
            follow(rule.decide(created, store.readQueue(rule, created)));
            if (hasTurn()) {
                rule.opsOnAcquire(key).forEach(AcquireRulesSimulationTest.this::run);
            }
        }

        private void follow(AcquireRule.Verdict next) {
            verdict = next;
            awake = next instanceof AcquireRule.Change;
        }

        void leave() {
            all.remove(this);
            rule.opsOnRelease(key).forEach(AcquireRulesSimulationTest.this::run);
            store.delete(key);
            notice(key, true);
        }

        void hear(ByteString changed, boolean deleted) {
            if (verdict instanceof AcquireRule.AwaitDeletion wait && deleted && contains(wait.watched(), changed)) {
                events++;
                awake |= wait.keys().contains(changed);
            } else if (verdict instanceof AcquireRule.AwaitChange wait
                    && wait.key().equals(changed)) {
                events++;
                awake = true;
            }
        }
    }

    private static boolean contains(KeyRange range, ByteString key) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        return range.end().isEmpty()
                ? range.key().equals(key)
                : order.compare(range.key(), key) <= 0 && order.compare(key, range.end()) < 0;
    }

    private void run(Op step) {
        store.run(step).forEach(key -> notice(key, false));
    }

    private void notice(ByteString key, boolean deleted) {
        all.forEach(each -> each.hear(key, deleted));
    }

    private List<Participant> holders() {
        return all.stream().filter(Participant::hasTurn).toList();
    }

    private void settle(Random random) {
        for (List<Participant> awake = awake(); !awake.isEmpty(); awake = awake()) {
            awake.get(random.nextInt(awake.size())).act();
        }
    }

    private List<Participant> awake() {
        return all.stream().filter(each -> each.awake).toList();
    }

    private void step(Random random, Runnable arrive) {
        int choice = random.nextInt(10);
        if (choice < 3 || all.isEmpty()) {
            arrive.run();
        } else if (choice < 5) {
            all.get(random.nextInt(all.size())).leave();
        } else {
            List<Participant> awake = awake();
            if (!awake.isEmpty()) {
                awake.get(random.nextInt(awake.size())).act();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 8})
    void permits_areHeldByTheOldest_andNeverByMoreThanThereAre(int permits) {
        for (int seed = 0; seed < Seeds.scaled(50); seed++) {
            Random random = new Random(seed);
            Runnable arrive = () -> new Participant("permit", bytes("" + permits), permits(permits), false);
            for (int i = 0; i < STEPS; i++) {
                step(random, arrive);
                assertThat(holders()).hasSizeLessThanOrEqualTo(permits);
            }
            settle(random);
            assertThat(holders()).isEqualTo(all.subList(0, Math.min(permits, all.size())));
            List.copyOf(all).forEach(Participant::leave);
        }
    }

    private static SemaphoreRule permits(int number) {
        return new SemaphoreRule(NAME, number);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void permit_thatIsReturned_isHeardOnlyNearTheFront(int permits) {
        for (int i = 0; i < 200; i++) {
            new Participant("permit", bytes("" + permits), permits(permits), false);
        }
        for (int i = 0; i < 100; i++) {
            holders().get(0).leave();
            settle(new Random(i));
        }
        // Of each release hear those near the front; of its permit's new holder, the one that takes its place there.
        assertThat(events).isBetween(100, 100 * (permits + 1));
    }

    /** @param share callers with the same one may hold together, up to {@code most} of them */
    private record Recipe(String share, int most, Function<AcquireRulesSimulationTest, Participant> arrive) {}

    private static final List<Recipe> RECIPES = List.of(
            new Recipe(
                    "lock",
                    1,
                    test -> test.new Participant("", ByteString.EMPTY, MutualExclusionRule.ofLock(NAME), true)),
            new Recipe(
                    "write",
                    1,
                    test -> test.new Participant("write", ByteString.EMPTY, MutualExclusionRule.ofWriter(NAME), true)),
            new Recipe(
                    "read",
                    STEPS,
                    test -> test.new Participant("read", ByteString.EMPTY, MutualExclusionRule.ofReader(NAME), false)),
            new Recipe("of 1", 1, test -> test.new Participant("permit", bytes("1"), permits(1), true)),
            new Recipe("of 2", 2, test -> test.new Participant("permit", bytes("2"), permits(2), false)),
            new Recipe("of 3", 3, test -> test.new Participant("permit", bytes("3"), permits(3), false)));

    @Test
    void recipes_onOneName_excludeEachOther_andNobodyIsForgotten() {
        for (int seed = 0; seed < Seeds.scaled(100); seed++) {
            Random random = new Random(seed);
            Map<Participant, Recipe> recipes = new HashMap<>();
            Runnable arrive = () -> {
                Recipe recipe = all.isEmpty() || random.nextBoolean()
                        ? RECIPES.get(random.nextInt(RECIPES.size()))
                        : recipes.get(all.get(all.size() - 1));
                recipes.put(recipe.arrive().apply(this), recipe);
            };
            for (int i = 0; i < STEPS; i++) {
                step(random, arrive);
                assertThat(entitled(recipes)).containsAll(holders());
            }
            while (!all.isEmpty()) {
                settle(random);
                assertThat(holders()).isEqualTo(entitled(recipes));
                all.get(0).leave();
            }
        }
    }

    private List<Participant> entitled(Map<Participant, Recipe> recipes) {
        Recipe first = all.isEmpty() ? RECIPES.get(0) : recipes.get(all.get(0));
        return all.stream()
                .takeWhile(each -> recipes.get(each).equals(first))
                .limit(first.most())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 50, 90})
    void writer_isNeverNextToOthers_andNobodyOvertakesIt(int percentOfWriters) {
        for (int seed = 0; seed < Seeds.scaled(50); seed++) {
            Random random = new Random(seed);
            Runnable arrive = () -> {
                boolean writes = random.nextInt(100) < percentOfWriters;
                AcquireRule rule = writes ? MutualExclusionRule.ofWriter(NAME) : MutualExclusionRule.ofReader(NAME);
                new Participant(writes ? "write" : "read", ByteString.EMPTY, rule, writes);
            };
            for (int i = 0; i < STEPS; i++) {
                step(random, arrive);
                if (holders().stream().anyMatch(each -> each.exclusive)) {
                    assertThat(holders()).hasSize(1);
                }
            }
            settle(random);
            int firstWriter = 0;
            while (firstWriter < all.size() && !all.get(firstWriter).exclusive) {
                firstWriter++;
            }
            assertThat(holders()).isEqualTo(all.subList(0, Math.min(all.size(), Math.max(1, firstWriter))));
            List.copyOf(all).forEach(Participant::leave);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void barrier_letsInOneFullGroupAfterTheOther(int size) {
        BarrierRule barrier = new BarrierRule(NAME, size);
        for (int seed = 0; seed < Seeds.scaled(50); seed++) {
            Random random = new Random(seed);
            Set<Participant> group = new HashSet<>();
            Set<Participant> wereEnough = new HashSet<>();
            for (int i = 0; i < STEPS; i++) {
                step(random, () -> new Participant("party", barrier.number(), barrier, false));
                List<Participant> waiting = waiting(barrier);
                if (waiting.size() >= size) {
                    wereEnough.addAll(waiting);
                }
                group.retainAll(all);
                group.addAll(holders());
                assertThat(group).hasSizeLessThanOrEqualTo(size);
                assertThat(wereEnough).containsAll(group);
            }
            settle(random);
            if (holders().isEmpty()) {
                assertThat(all).hasSizeLessThan(size);
            }
            List.copyOf(all).forEach(Participant::leave);
            assertThat(store.isEmpty()).isTrue();
        }
    }

    private List<Participant> waiting(BarrierRule barrier) {
        long newestInside = BarrierRule.newestInside(store.readQueue(barrier, 0));
        return all.stream().filter(each -> each.created > newestInside).toList();
    }
}
