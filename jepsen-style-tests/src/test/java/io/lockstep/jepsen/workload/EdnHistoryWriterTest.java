package io.lockstep.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jepsen's checkers do not run here, so these tests check that the files have the format that they read. */
@Tag("full")
final class EdnHistoryWriterTest {

    private static Operation operation(
            int index, Action action, Outcome outcome, boolean succeeded, KeyVersion... found) {
        return new Operation(
                index,
                index,
                1,
                action,
                10L * index,
                10L * index + 5,
                outcome,
                outcome == Outcome.OK ? new Response(9, succeeded, List.of(found)) : null,
                outcome == Outcome.OK ? null : "why");
    }

    private static KeyVersion version(String key, String value) {
        return new KeyVersion(key, value, 2, 2, 1);
    }

    @Test
    void registers_areAFileEach_withAWordForAbsence() {
        List<Operation> history = List.of(
                operation(0, new Action.Read("r/0/1", Consistency.LINEARIZABLE), Outcome.OK, true),
                operation(1, new Action.Write("r/0/1", "0.1"), Outcome.UNKNOWN, false),
                operation(
                        2, new Action.CompareAndSet("r/0/1", null, "0.2"), Outcome.OK, false, version("r/0/1", "0.1")),
                operation(3, new Action.Read("r/0/1", Consistency.STALE), Outcome.OK, true),
                operation(4, new Action.Delete("r/1/0"), Outcome.OK, true));
        Map<String, String> files = WorkloadCatalog.create("register", 5, true).edn(history);
        assertThat(files).containsOnlyKeys("register-0-1.edn", "register-1-0.edn");
        assertThat(files.get("register-0-1.edn")).isEqualTo("""
                        {:process 0, :type :invoke, :f :read, :value nil, :time 0, :index 0}
                        {:process 0, :type :ok, :f :read, :value :absent, :time 5, :index 1}
                        {:process 1, :type :invoke, :f :write, :value "0.1", :time 10, :index 2}
                        {:process 1, :type :info, :f :write, :value "0.1", :time 15, :index 3}
                        {:process 2, :type :invoke, :f :cas, :value [:absent "0.2"], :time 20, :index 4}
                        {:process 2, :type :fail, :f :cas, :value [:absent "0.2"], :time 25, :index 5}
                        """);
        assertThat(files.get("register-1-0.edn")).contains(":type :ok, :f :write, :value :absent");
    }

    @Test
    void appends_areTransactions() {
        Action append = new Action.Transact(Map.of("a/0/1", Optional.of("3 4")), Map.of("a/0/1", "3 4 7"));
        Map<String, String> files = WorkloadCatalog.create("append", 5, true)
                .edn(List.of(
                        operation(0, append, Outcome.OK, true),
                        operation(
                                1,
                                new Action.Scan("a/0/", Consistency.LINEARIZABLE),
                                Outcome.OK,
                                true,
                                version("a/0/1", "3 4 7"))));
        assertThat(files.get("append.edn")).isEqualTo("""
                        {:process 0, :type :invoke, :f :txn, :value [[:r "a/0/1" nil] [:append "a/0/1" 7]], :time 0, :index 0}
                        {:process 0, :type :ok, :f :txn, :value [[:r "a/0/1" [3 4]] [:append "a/0/1" 7]], :time 5, :index 1}
                        {:process 1, :type :invoke, :f :txn, :value [[:r "a/0/0" nil] [:r "a/0/1" nil] [:r "a/0/2" nil]], :time 10, :index 2}
                        {:process 1, :type :ok, :f :txn, :value [[:r "a/0/0" []] [:r "a/0/1" [3 4 7]] [:r "a/0/2" []]], :time 15, :index 3}
                        """);
    }
}
