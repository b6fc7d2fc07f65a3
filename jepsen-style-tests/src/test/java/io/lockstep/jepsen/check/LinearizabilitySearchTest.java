package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.RegisterModel.State;
import io.lockstep.jepsen.check.RegisterModel.Use;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class LinearizabilitySearchTest {
    private static final int HISTORIES = 10_000;
    private final LinearizabilitySearch<State, Use> checker =
            new LinearizabilitySearch<>(new RegisterModel(), Duration.ofSeconds(10));

    @Test
    void checker_randomSmallHistories_agreesWithBruteForce() {
        int legal = 0;
        for (long seed = 0; seed < HISTORIES; seed++) {
            List<TimedCall<Use>> calls = randomCalls(new SplittableRandom(seed));
            boolean expected = anyOrder(calls, new boolean[calls.size()], new State(null));
            assertThat(checker.judge(calls).verdict())
                    .as("seed %d: %s", seed, calls)
                    .isEqualTo(expected ? Verdict.VALID : Verdict.INVALID);
            legal += expected ? 1 : 0;
        }
        // Both verdicts must occur often, or the comparison would show little.
        assertThat(legal).isBetween(HISTORIES / 5, HISTORIES * 4 / 5);
    }

    private static List<TimedCall<Use>> randomCalls(SplittableRandom random) {
        int count = 1 + random.nextInt(7);
        List<TimedCall<Use>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long invoked = random.nextInt(12);
            boolean open = random.nextInt(6) == 0;
            Use use = randomUse(random, open);
            boolean neverEnds = open && !(use instanceof RegisterModel.Seen);
            calls.add(new TimedCall<>(
                    use, invoked, neverEnds ? TimedCall.OPEN : invoked + random.nextInt(6), "call " + i));
        }
        return calls;
    }

    private static Use randomUse(SplittableRandom random, boolean open) {
        return switch (random.nextInt(6)) {
            case 0, 1 -> new RegisterModel.Put(value(random));
            case 2 ->
                new RegisterModel.Swap(
                        random.nextInt(4) == 0 ? null : value(random),
                        value(random),
                        open ? null : random.nextInt(3) > 0);
            case 3 -> new RegisterModel.Cleared(open ? null : random.nextBoolean());
            default -> new RegisterModel.Seen(random.nextInt(4) == 0 ? null : value(random));
        };
    }

    private static String value(SplittableRandom random) {
        return String.valueOf(random.nextInt(2));
    }

    /** Tries every order: a call may come next if no other one that is left ended before it began. */
    private static boolean anyOrder(List<TimedCall<Use>> calls, boolean[] used, State state) {
        boolean onlyOpenLeft = true;
        for (int i = 0; i < calls.size(); i++) {
            onlyOpenLeft &= used[i] || calls.get(i).open();
        }
        if (onlyOpenLeft) {
            return true;
        }
        for (int i = 0; i < calls.size(); i++) {
            State next = used[i] || !mayComeNext(calls, used, i)
                    ? null
                    : new RegisterModel().step(state, calls.get(i).action());
            if (next != null) {
                used[i] = true;
                boolean found = anyOrder(calls, used, next);
                used[i] = false;
                if (found) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean mayComeNext(List<TimedCall<Use>> calls, boolean[] used, int candidate) {
        for (int i = 0; i < calls.size(); i++) {
            if (!used[i]
                    && i != candidate
                    && calls.get(i).returnedNanos() < calls.get(candidate).invokedNanos()) {
                return false;
            }
        }
        return true;
    }

    @Test
    void checker_staleRead_saysWhichCallHasNoPlace() {
        List<TimedCall<Use>> calls = List.of(
                new TimedCall<>(new RegisterModel.Put("1"), 0, 1, "write 1"),
                new TimedCall<>(new RegisterModel.Put("2"), 2, 3, "write 2"),
                new TimedCall<>(new RegisterModel.Seen("1"), 4, 5, "read 1"));
        LinearizabilitySearch.Judgement judgement = checker.judge(calls);
        assertThat(judgement.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(judgement.explanation()).contains("no place for read 1", "State[value=2]", "write 2");
    }

    @Test
    void checker_unknownWrite_mayTakeEffectLateOrNever() {
        TimedCall<Use> open = new TimedCall<>(new RegisterModel.Put("1"), 0, TimedCall.OPEN, "write 1");
        TimedCall<Use> empty = new TimedCall<>(new RegisterModel.Seen(null), 5, 6, "read nothing");
        TimedCall<Use> late = new TimedCall<>(new RegisterModel.Seen("1"), 7, 8, "read 1");
        assertThat(checker.judge(List.of(open, empty)).verdict()).isEqualTo(Verdict.VALID);
        assertThat(checker.judge(List.of(open, empty, late)).verdict()).isEqualTo(Verdict.VALID);
        TimedCall<Use> emptyAgain = new TimedCall<>(new RegisterModel.Seen(null), 9, 10, "read nothing again");
        assertThat(checker.judge(List.of(open, empty, late, emptyAgain)).verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void checker_readsThatFitNowhere_namesOneAndFiveNextToIt() {
        List<TimedCall<Use>> calls = new ArrayList<>();
        calls.add(new TimedCall<>(new RegisterModel.Put("1"), 0, 12, "write 1"));
        calls.add(new TimedCall<>(new RegisterModel.Seen("a"), 10, 20, "read a"));
        calls.add(new TimedCall<>(new RegisterModel.Seen("b"), 21, 30, "read after it"));
        for (int i = 0; i < 6; i++) {
            calls.add(new TimedCall<>(new RegisterModel.Seen("b"), 20, 30, "read " + i));
        }
        assertThat(checker.judge(calls).explanation())
                .isEqualTo("no place for read a; the longest order takes 1 of 9 calls and leaves State[value=1];"
                        + " it ends with:\n      write 1\n    not placed and concurrent with it:"
                        + "\n      read 0\n      read 1\n      read 2\n      read 3\n      read 4");
    }

    private static LinearizabilitySearch.Judgement judge(
            List<TimedCall<Use>> calls, Duration budget, int maxConfigurations) {
        return new LinearizabilitySearch<>(new RegisterModel(), budget, maxConfigurations).judge(calls);
    }

    @Test
    void checker_outOfTimeOrMemory_isUnknownNotValid() {
        List<TimedCall<Use>> calls = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            calls.add(new TimedCall<>(new RegisterModel.Put("v" + i), 0, 100, "write " + i));
        }
        calls.add(new TimedCall<>(new RegisterModel.Seen("never"), 101, 102, "read"));
        String furthest = "no place for read; the longest order takes 12 of 13 calls and leaves State[value=v11]; ";
        assertThat(judge(calls, Duration.ofSeconds(10), 1_000).verdict()).isEqualTo(Verdict.UNKNOWN);
        LinearizabilitySearch.Judgement late = judge(calls, Duration.ZERO, Integer.MAX_VALUE);
        assertThat(late.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(late.explanation()).startsWith("given up after 0 s, with 13 calls; furthest: " + furthest);
        LinearizabilitySearch.Judgement searched = checker.judge(calls);
        assertThat(searched.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(searched.explanation()).startsWith(furthest);
    }

    @Test
    void checker_fewCallsOrNone_needFewConfigurations() {
        TimedCall<Use> one = new TimedCall<>(new RegisterModel.Put("1"), 0, 1, "write 1");
        TimedCall<Use> two = new TimedCall<>(new RegisterModel.Put("2"), 2, 3, "write 2");
        TimedCall<Use> read = new TimedCall<>(new RegisterModel.Seen("1"), 0, 1, "read");
        assertThat(checker.judge(List.of()).verdict()).isEqualTo(Verdict.VALID);
        assertThat(judge(List.of(one, two), Duration.ofSeconds(10), 1).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(judge(List.of(one, two), Duration.ofSeconds(10), 0).explanation())
                .isEqualTo("given up after 0 configurations, with 2 calls; furthest: no order was cut short yet");
        assertThat(checker.judge(List.of(read)).explanation())
                .startsWith("no place for read; the longest order takes 0 of 1 calls");
    }
}
