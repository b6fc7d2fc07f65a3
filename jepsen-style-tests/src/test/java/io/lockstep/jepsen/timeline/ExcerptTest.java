package io.lockstep.jepsen.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.jepsen.timeline.Excerpt.Fault;
import io.lockstep.jepsen.timeline.Excerpt.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class ExcerptTest {
    private final Transcript run = new Transcript();
    private final List<Entry> printed = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();

    @Test
    void excerpt_nextToABusyKeyWithATtl_showsOnlyTheNamedKey() {
        run.put(1, "balance", "-5");
        useRateLimit();
        fault("partition", "", 0, 10);

        Excerpt excerpt = check("balance is negative");

        assertThat(excerpt.reason()).startsWith("The check names `balance`.");
        assertThat(texts(excerpt))
                .containsExactly("> copy 1 put `balance` = `-5`", "> balance is negative", "[check exited with 1]");
    }

    @Test
    void excerpt_withoutAName_showsTheLastFaultsAndNoEvent() {
        run.read(1, "n").put(2, "n", "1").put(1, "n", "2");
        useRateLimit();
        IntStream.range(0, 7).forEach(i -> fault("fault " + i, "", 10 * i, 10 * i + 1));

        Excerpt excerpt = check("x".repeat(400));

        assertThat(excerpt.reason()).startsWith("The check names no key or line");
        assertThat(excerpt.rows()).noneMatch(Row::named);
        assertThat(texts(excerpt))
                .hasSize(12)
                .startsWith("fault 2 begins")
                .endsWith("fault 6 ends", "x".repeat(206) + "…", "[check exited with 1]");
    }

    @Test
    void excerpt_ofALongHistory_showsTheLostUpdateWithItsExpiryAndItsFault() {
        run.putWithLease(2, "lock", 7).renew(7).read(2, "counter").vanish("lock");
        run.put(1, "counter", "1").put(2, "counter", "1").putWithLease(2, "lock", 8);
        IntStream.range(2, 40).forEach(next -> run.read(1, "counter").put(1, "counter", String.valueOf(next)));
        IntStream.range(0, 2000).forEach(step -> printed.add(Entry.of(step / 20.0, "copy 1", "step " + step)));
        fault("kill-leader", "", 0, 6);
        fault("pause-copy", "copy 2", 2.5, 4.5);
        fault("cut-copy", "copy 1", 50, 60);

        List<String> rows = texts(check("counter is too low"));

        assertThat(rows)
                .hasSizeLessThanOrEqualTo(ExcerptBuilder.MAX_LINES)
                .containsSubsequence(
                        "> copy 2 read `counter`",
                        "pause-copy begins",
                        "the lease of copy 2 expired, which deleted `lock`",
                        "> copy 1 put `counter` = `1`",
                        "pause-copy ends",
                        "> copy 2 put `counter` = `1`, which overwrote `1`, put by copy 1 after copy 2 had last read the key; its lease on `lock` had expired",
                        "> copy 1 put `counter` = `39` [1 of 39 such rows]")
                .doesNotContain("kill-leader begins", "cut-copy begins");
    }

    @Test
    void excerpt_ofAKeyThatWasNeverWritten_showsTheRefusalAndWhatTheCopyPrintedNext() {
        run.put(2, "owner", "other");
        run.call(
                1,
                Transcript.message(
                        TxnRequest.newBuilder(), "compare {key: 'owner'} success {request_put {key: 'invoice'}}"),
                Transcript.message(TxnResponse.newBuilder(), "header {revision: 2}"));
        printed.add(Entry.of(2.1, "copy 1", "billed"));
        useRateLimit();

        assertThat(texts(check("invoice is missing")))
                .startsWith(
                        "copy 2 put `owner` = `other`",
                        "> copy 1 sent a transaction to put `invoice`, which was refused (condition: version(`owner`) = 0); `owner` = `other` was put at revision 2",
                        "billed",
                        "> invoice is missing");
    }

    @Test
    void excerpt_ofALostResponse_showsTheLateRetry() {
        IntStream.range(0, 30).forEach(step -> run.put(1, "count", "v" + step));
        run.putAndLoseResponse(1, "count", "lost");
        useRateLimit();
        run.read(1, "count").put(1, "count", "retried").read(1, "count").put(1, "count", "last");

        assertThat(texts(check("count is wrong")))
                .contains("> copy 1 read `count` = `lost`", "> copy 1 put `count` = `retried`");
    }

    @Test
    void excerpt_ofAKeyWithManyValues_showsTheValueThatTheCheckPrints() {
        IntStream.range(0, 30).forEach(step -> run.put(1, "stock", String.valueOf(step == 9 ? -1 : step)));

        assertThat(texts(check("stock was -1")))
                .startsWith("> copy 1 put `stock` = `-1`", "> copy 1 put `stock` = `29` [1 of 30 such rows]");
    }

    @Test
    void excerpt_ofAKeyWithAClaimThatExpired_showsOnlyThatExpiry() {
        run.putWithLease(1, "claim/17", 7).vanish("claim/17");
        useRateLimit();
        run.put(2, "done/17", "b").put(1, "done/17", "a");

        assertThat(texts(check("done/17 was written twice")))
                .startsWith(
                        "copy 1 put `claim/17` with a lease",
                        "the lease of copy 1 expired, which deleted `claim/17`",
                        "> copy 2 put `done/17` = `b`",
                        "> copy 1 put `done/17` = `a`");
    }

    @Test
    void excerpt_ofOneItemAmongMany_leavesOutTheNextItemAndItsFault() {
        run.put(1, "done/1", "x").putAndLoseResponse(1, "done/2", "x");
        fault("lost-answer", "copy 1", 2, 3);

        assertThat(texts(check("done/1 is wrong")))
                .containsExactly("> copy 1 put `done/1` = `x`", "> done/1 is wrong", "[check exited with 1]");
    }

    @Test
    void excerpt_ofALargeTransaction_hasOneRowForItWithTheNamedKey() {
        run.putMany(1, "item/", 100);

        assertThat(texts(check("item/42 is wrong")))
                .containsExactly("> copy 1 put `item/42` = `v42`", "> item/42 is wrong", "[check exited with 1]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            n isn't a multiple of 2      | `n`
            'a' is wrong                 | `a`
            paid/12 was written twice    | `paid/12`
            paid/1 was paid 12 times     | `paid/1`
            too many keys in paid/       | `paid/`
            job-7 is missing after 20ms  | `job-7`
            bad: gave up waiting at last | `gave up waiting`
            n and paid/1 differ          | `n` and `paid/1`
            100 were paid by worker-1    | no key or line
            """)
    void names_inTheChecksLine_areWholeWordsThatIdentifySomething(String line, String names) {
        Stream.of("n", "a", "2", "t", "100", "paid/1", "paid/12").forEach(key -> run.put(1, key, "20ms"));
        run.put(1, "queue", "job-7");
        IntStream.range(0, 20).forEach(step -> run.put(1, "status", "worker-1"));
        printed.add(Entry.of(1, "copy 1", "gave up waiting"));

        assertThat(check(line).reason()).matches("The check names \\Q" + names + "\\E(\\.| of this run).*");
    }

    @Test
    void names_ofAFailedCopy_comeFromItsErrorAndNotFromItsOrdinaryLines() {
        run.put(1, "balance", "-5").putWithLease(1, "window", 7).putWithLease(1, "window", 7);
        printed.add(Entry.of(2.5, "copy 1", "window has 1 hits"));
        printed.add(Entry.of(3.5, "copy 1", "window has 2 hits"));
        Failure failure = new Failure("copy 1", 4, "copy 1 exited with 1");

        Excerpt silent = Excerpt.of(run.history(), printed, faults, failure);
        assertThat(silent.reason()).startsWith("The failure of copy 1 names no key");
        assertThat(texts(silent)).startsWith("copy 1 put `balance` = `-5`");

        printed.add(Entry.of(3.6, "copy 1", "Exception: balance is negative"));
        printed.add(Entry.of(3.6, "copy 1", "    at Bank.main"));
        assertThat(Excerpt.of(run.history(), printed, faults, failure).reason())
                .startsWith("The failure of copy 1 names `balance`.");
    }

    /** The key expires on purpose, and meets the races and the lost responses of any busy key. */
    private void useRateLimit() {
        for (int lease = 100; lease < 103; lease++) {
            run.read(1, "window")
                    .putWithLease(2, "window", lease)
                    .putWithLease(1, "window", lease)
                    .vanish("window");
        }
        run.putAndLoseResponse(1, "window", "1");
    }

    private Excerpt check(String lastLine) {
        List<Entry> lines = new ArrayList<>(printed);
        lines.add(Entry.of(120, "check", lastLine));
        return Excerpt.of(run.history(), lines, faults, new Failure("check", 120, "check exited with 1"));
    }

    private static List<String> texts(Excerpt excerpt) {
        return excerpt.rows().stream()
                .map(row -> (row.named() ? "> " : "") + row.entry().text())
                .toList();
    }

    private void fault(String name, String copy, double from, double to) {
        faults.add(new Fault(
                Entry.of(from, Entry.FAULT, name + " begins"), Entry.of(to, Entry.FAULT, name + " ends"), copy));
    }
}
