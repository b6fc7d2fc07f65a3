package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.ProcessLifetime;
import io.lockstep.jepsen.history.Ack;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import io.lockstep.jepsen.history.Response.Acknowledged;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class AckCheckerTest {
    private static final int NODE = 2;

    private final List<Operation> history = new ArrayList<>();
    private long restartedNanos = 0;
    private long removedNanos = ProcessLifetime.NEVER;

    private void add(Action action, Response response, long invoked, long returned) {
        int index = history.size();
        history.add(new Operation(index, index, NODE, action, invoked, returned, Outcome.OK, response, null));
    }

    private void write(String key, Ack ack, long revision, Acknowledged how, long invoked, long returned) {
        Response response = new Response(revision, true, List.of(), Response.UNPROVEN, how);
        add(new Action.Write(key, "v." + key, ack), response, invoked, returned);
    }

    private void staleRead(long revision, long invoked) {
        add(new Action.Read("other", Consistency.STALE), new Response(revision, true, List.of()), invoked, invoked + 1);
    }

    private void finalScan(String... keys) {
        List<KeyVersion> found = Stream.of(keys)
                .map(key -> new KeyVersion(key, "v." + key, 2, 2, 1))
                .toList();
        add(new Action.Scan("", Consistency.LINEARIZABLE), new Response(99, true, found), 1_000, 1_001);
    }

    private void writeThatALaterStaleReadLacks() {
        write("a", Ack.ALL, 5, Acknowledged.COMMITTED, 10, 20);
        staleRead(4, 30);
        finalScan("a");
    }

    private CheckResult check() {
        return AckChecker.check(new CheckerInput(
                history,
                0,
                Map.of(NODE, List.of(ProcessLifetime.since(0), new ProcessLifetime(restartedNanos, removedNanos)))));
    }

    @Test
    void check_staleReadAfterAllHaveIt_mustSeeIt() {
        write("a", Ack.ALL, 5, Acknowledged.COMMITTED, 10, 20);
        staleRead(4, 20);
        staleRead(5, 21);
        finalScan("a");
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        staleRead(4, 30);
        assertThat(check().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(check().problems().get(0)).startsWith("not everywhere");
    }

    @Test
    void check_staleReadOfTheKeyUnderANewRevision_mustFindIt() {
        write("a", Ack.ALL, 5, Acknowledged.COMMITTED, 10, 20);
        add(new Action.Read("a", Consistency.STALE), new Response(6, true, List.of()), 25, 26);
        finalScan("a");
        assertThat(check().problems()).singleElement().asString().contains("does not find");
    }

    @Test
    void check_memberRemovedSince_isNoneOfAll() {
        writeThatALaterStaleReadLacks();
        restartedNanos = 5;
        removedNanos = 25;
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        removedNanos = 32;
        assertThat(check().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_memberStartedAgainSince_mayLackIt() {
        writeThatALaterStaleReadLacks();
        restartedNanos = 25;
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        restartedNanos = 5;
        assertThat(check().verdict()).isEqualTo(Verdict.INVALID);
        restartedNanos = 31;
        assertThat(check().verdict()).as("started as the answer came").isEqualTo(Verdict.VALID);
        restartedNanos = 32;
        assertThat(check().verdict()).as("started after the read").isEqualTo(Verdict.INVALID);
    }

    @Test
    void check_memberNamedAsMissing_mayLackIt() {
        write("a", Ack.ALL, 5, new Acknowledged(true, List.of(7L)), 10, 20);
        staleRead(4, 30);
        finalScan("a");
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        assertThat(AckChecker.count(history).named()).containsExactly(7L);
    }

    @Test
    void check_quorumWriteThatIsGone_isInvalid() {
        write("a", Ack.QUORUM, 5, Acknowledged.COMMITTED, 10, 20);
        finalScan();
        assertThat(check().problems()).singleElement().asString().startsWith("lost");
    }

    @Test
    void check_quorumWriteThatNobodyLookedFor_isADoubt() {
        finalScan();
        write("a", Ack.QUORUM, 5, Acknowledged.COMMITTED, 1_001, 1_002);
        assertThat(check().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void check_acceptedWritesThatAreGone_areCounted() {
        write("a", Ack.ACCEPTED, 5, Acknowledged.ACCEPTED, 10, 20);
        write("b", Ack.ACCEPTED, 5, Acknowledged.ACCEPTED, 10, 20);
        finalScan("b");
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
        assertThat(AckChecker.count(history).accepted()).isEqualTo(2);
        assertThat(AckChecker.count(history).lost()).isEqualTo(1);
    }

    @Test
    void check_someOfEverything_isCountedInTheSummary() {
        write("a", Ack.ALL, 5, Acknowledged.COMMITTED, 10, 20);
        write("b", Ack.ALL, 6, Acknowledged.COMMITTED, 10, 20);
        write("c", Ack.ALL, 7, new Acknowledged(true, List.of(7L)), 10, 20);
        for (String key : List.of("d", "e", "f", "g")) {
            write(key, Ack.ACCEPTED, 7, Acknowledged.ACCEPTED, 10, 20);
        }
        Action open = new Action.Write("h", "v.h", Ack.ACCEPTED);
        history.add(new Operation(7, 7, NODE, open, 10, 20, Outcome.UNKNOWN, null, "deadline"));
        staleRead(7, 30);
        finalScan("a", "b", "c", "d");
        assertThat(check().summary())
                .isEqualTo("all: 2 writes everywhere, 1 with members missing, 1 stale reads judged;"
                        + " accepted: 4, lost 3 (75.0 %), not answered 1");
    }

    @Test
    void check_severalWritesThatAllHave_theNewestOfThoseAnsweredCounts() {
        write("a", Ack.ALL, 7, Acknowledged.COMMITTED, 10, 50);
        write("b", Ack.ALL, 5, Acknowledged.COMMITTED, 11, 20);
        write("c", Ack.ALL, 6, Acknowledged.COMMITTED, 12, 25);
        staleRead(5, 30);
        finalScan("a", "b", "c");
        assertThat(check().problems()).singleElement().asString().contains(" lacks #2 process");
    }

    @Test
    void check_writeThatOnlyAnEarlierScanLacks_isNotLost() {
        add(new Action.Scan("", Consistency.LINEARIZABLE), new Response(4, true, List.of()), 5, 6);
        write("a", Ack.QUORUM, 5, Acknowledged.COMMITTED, 10, 20);
        finalScan("a");
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void check_memberStartedAsTheWriteWasSent_mayLackIt() {
        restartedNanos = 10;
        write("a", Ack.ALL, 5, Acknowledged.COMMITTED, 10, 20);
        add(new Action.Read("a", Consistency.STALE), new Response(4, true, List.of()), 25, 26);
        finalScan("a");
        assertThat(check().verdict()).isEqualTo(Verdict.VALID);
    }
}
