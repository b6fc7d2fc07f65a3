package io.lockstep.jepsen.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class ExcerptTest {
    private final Transcript run = new Transcript();
    private final List<Entry> printed = new ArrayList<>();

    @Test
    void excerpt_ofALateCheck_opensAtTheHarmWithItsFaultAndItsRareLines() {
        run.putWithLease(2, "lock", 7)
                .vanish("lock")
                .putWithLease(1, "lock", 8)
                .delete(2, "lock")
                .putWithLease(2, "lock", 9);
        IntStream.range(0, 2000).forEach(step -> printed.add(Entry.of(step / 20.0, "copy 1", "step " + step)));
        printed.add(Entry.of(7, "copy 2", "giving up"));

        Excerpt excerpt = excerpt("2 were refused");

        assertThat(excerpt.reason()).endsWith("at 4.0 s: copy 2 deleted `lock`, which copy 1 held.");
        assertThat(excerpt.entries())
                .hasSize(Excerpt.MAX_LINES)
                .map(Entry::text)
                .containsSubsequence(
                        "cut-copy ends",
                        "copy 2 put `lock` with a lease",
                        "pause-copy begins",
                        "the lease of copy 2 expired, which deleted `lock`",
                        "copy 2 deleted `lock`, which copy 1 held",
                        "giving up",
                        "2 were refused",
                        "[check exited with 1]")
                .doesNotContain("kill-leader begins", "partition begins");
    }

    @Test
    void moment_amongEqualEvents_isTheFirstUnlessTheFailureNamesAKey() {
        run.putAndLoseAnswer(1, "paid/1", "x").put(1, "paid/1", "x");
        run.putAndLoseAnswer(1, "paid/12", "x").put(1, "paid/12", "x");

        assertThat(excerpt("too many payments").seconds()).isEqualTo(2);
        assertThat(excerpt("paid/12 was written twice").seconds()).isEqualTo(4);
    }

    @Test
    void moment_withoutAnUnusualEvent_isTheLastUseOfANamedKey() {
        run.put(1, "stock", "1").put(1, "stock", "-1").put(1, "other", "x");

        assertThat(excerpt("stock is negative").reason()).endsWith("at 2.0 s: copy 1 put `stock` = `-1`.");
    }

    @Test
    void moment_withoutEvidence_saysSoAndShowsTheLastSteps() {
        run.put(1, "stock", "1");
        printed.add(Entry.of(90, "copy 1", "x".repeat(400)));

        Excerpt excerpt = excerpt("wrong");

        assertThat(excerpt.reason()).contains("nothing unusual");
        assertThat(excerpt.entries()).map(Entry::source).containsExactly("copy 1", "check", "check");
        assertThat(excerpt.entries().get(0).text()).hasSizeLessThan(220).endsWith("…");
    }

    @Test
    void excerpt_ofALostAnswer_showsTheLateRetry() {
        IntStream.range(0, 30).forEach(step -> run.put(1, "count", "v" + step));
        run.putAndLoseAnswer(1, "count", "lost");
        IntStream.range(0, 10).forEach(step -> run.read(2, "other"));
        run.read(1, "count").put(1, "count", "retried");

        assertThat(excerpt("wrong").entries())
                .map(Entry::text)
                .contains("copy 1 read `count` = `lost`", "copy 1 put `count` = `retried`");
    }

    @Test
    void excerpt_ofALargeTransaction_hasOneRowForItWithTheNamedKey() {
        run.putMany(1, "item/", 100);

        assertThat(excerpt("item/42 is wrong").entries())
                .filteredOn(row -> row.source().equals(Entry.STORE))
                .map(Entry::text)
                .containsExactly("copy 1 put `item/42` = `v42` (likewise for 99 other keys)");
    }

    @Test
    void shortKey_isNamedAsAWordOfItsOwn_butANumberOrACommonWordOnlyInQuotes() {
        run.put(1, "n", "x").put(1, "a", "x").put(1, "2", "x").put(1, "t", "x");

        assertThat(excerpt("n isn't a multiple of 2").reason()).contains("put `n`");
        assertThat(excerpt("'a' is wrong").reason()).contains("put `a`");
    }

    private Excerpt excerpt(String lastLine) {
        List<Entry> entries = Stream.of(run.entries(), printed, List.of(Entry.of(120, "check", lastLine)))
                .flatMap(List::stream)
                .sorted(Comparator.comparingDouble(Entry::seconds))
                .toList();
        return Excerpt.of(
                entries,
                List.of(
                        fault("kill-leader", -5, -2),
                        fault("cut-copy", 0, 0.5),
                        fault("pause-copy", 1.5, 3.5),
                        fault("partition", 50, 60)),
                new Failure("check", 120, "check exited with 1", List.of(lastLine)));
    }

    private static Excerpt.Fault fault(String name, double from, double to) {
        return new Excerpt.Fault(
                Entry.of(from, Entry.FAULT, name + " begins"), Entry.of(to, Entry.FAULT, name + " ends"));
    }
}
