package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.server.LockstepServer;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.StalenessChecker;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.workload.StalenessWorkload;
import io.lockstep.jepsen.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class ConsistencyTradeoffTableTest {
    private static final long MILLI = 1_000_000;
    private static final Action WRITE = new Action.Write("k", "v");
    private static final Action STALE = new Action.Read("k", Consistency.STALE);
    private static final Action READ = new Action.Read("k", Consistency.LINEARIZABLE);

    /** Node 1 is hit from 1 s to 5 s. The first call comes before that, and the last is answered afterwards. */
    private static final List<Operation> HISTORY = List.of(
            answered(call(1, READ, 500, 1), 1),
            answered(call(2, WRITE, 1_990, 10), 2),
            answered(call(3, READ, 3_000, 4), 2),
            call(1, READ, 3_000, 200),
            call(1, WRITE, 4_000, 1_500),
            answered(call(1, STALE, 4_500, 1), 1),
            answered(call(1, READ, 4_900, 600), 2));

    @Test
    void reports_ofAPartition_beginWithBothSides() {
        RunResult runResult = runResult(FaultKind.PARTITION_LEADER, true);

        assertThat(TextReport.of(runResult)).startsWith("""

                What the clients got while a minority was cut off (1 partition, 4.0 s):

                MAJORITY SIDE       answered     took  failed after  stalest
                stale read         none sent        -             -        -
                linearizable read     1 of 1   4.0 ms             -  current
                write                 1 of 1  10.0 ms             -        -

                CUT-OFF SIDE        answered     took  failed after  stalest
                stale read            1 of 1   1.0 ms             -    2.5 s
                linearizable read     0 of 1        -      200.0 ms        -
                write                 0 of 1        -         1.5 s        -
                """).doesNotContain("{");
        assertThat(HtmlReport.of(runResult))
                .containsSubsequence("Majority side", "Cut-off side", "<td>2.5 s", "operations in", "What happened");
    }

    @Test
    void sides_boundedReadThatMayNotAskTheLeader_hasARowOfItsOwn() {
        List<Operation> history = List.of(
                answered(call(2, new Action.Read("k", Consistency.BOUNDED), 2_000, 1), 1),
                call(2, new Action.Read("k", Consistency.BOUNDED_HERE), 2_000, 1));

        assertThat(new ConsistencyTradeoffTable(runResult(FaultKind.PARTITION_LEADER, true, history))
                        .sides()
                        .get("Majority side"))
                .extracting(row -> row.get(0) + ": " + row.get(1))
                .containsExactly("bounded read: 1 of 1", "bounded, local: 0 of 1");
    }

    @ParameterizedTest
    @CsvSource({"PARTITION_BRIDGE, true", "PARTITION_RING, true", "KILL_ONE, true", "PARTITION_LEADER, false"})
    void sides_noNodeWasCutOff_areOneForTheWholeRun(FaultKind kind, boolean effective) {
        assertThat(new ConsistencyTradeoffTable(runResult(kind, effective)).sides())
                .containsOnlyKeys("All nodes");
    }

    @Test
    void stalenessWorkload_fewCallsAtANode_fillEveryRow() {
        Workload workload = new StalenessWorkload();
        SplittableRandom random = new SplittableRandom(1);
        workload.ended(0, call(1, READ, 0, 1));
        for (int round = 0; round < 20; round++) {
            List<Operation> history = new ArrayList<>();
            while (history.size() < 9) {
                history.add(call(1, workload.next(0, random), 2_000, 1));
                workload.ended(1, call(2, workload.next(1, random), 0, 1));
                workload.ended(2, call(3, workload.next(2, random), 0, 1));
            }
            assertThat(new ConsistencyTradeoffTable(runResult(FaultKind.PARTITION_LEADER, true, history))
                            .sides()
                            .get("Cut-off side"))
                    .hasSize(6);
        }
    }

    private static Operation call(int node, Action action, long atMillis, long tookMillis) {
        return new Operation(
                0, 0, node, action, atMillis * MILLI, (atMillis + tookMillis) * MILLI, Outcome.FAIL, null, "no leader");
    }

    private static Operation answered(Operation call, long revision) {
        Response response = new Response(revision, true, List.of(), 9_000);
        return new Operation(
                0,
                0,
                call.node(),
                call.action(),
                call.invokedNanos(),
                call.returnedNanos(),
                Outcome.OK,
                response,
                null);
    }

    private static RunResult runResult(FaultKind kind, boolean effective) {
        return runResult(kind, effective, HISTORY);
    }

    private static RunResult runResult(FaultKind kind, boolean effective, List<Operation> history) {
        Path folder = Path.of("results");
        LockstepServer server = LockstepServer.onClassPath(List.of());
        TestOptions options = new TestOptions(
                "staleness", List.of(kind), Duration.ZERO, 1, 3, 1, ClientLibrary.STUBS, server, false, folder);
        FaultRecord fault = new FaultRecord(kind, List.of(1), 1_000 * MILLI, 5_000 * MILLI, 0, effective, "", "");
        List<CheckResult> results = List.of(StalenessChecker.check(history, 0, false));
        return new RunResult(options, 0, history, List.of(fault), List.of(), results, folder);
    }
}
