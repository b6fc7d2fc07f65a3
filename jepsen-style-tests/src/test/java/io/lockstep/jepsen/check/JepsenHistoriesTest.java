package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CallPairer.Line;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Banks, counters, sets and locks that Jepsen's own checkers have judged. */
@Tag("soak")
final class JepsenHistoriesTest {

    @ParameterizedTest
    @CsvSource({"bank.edn,100,false,VALID", "bank-tidb.edn,100,false,INVALID", "bank-neg.edn,30,true,VALID"})
    void bank_historiesOfJepsen_sameVerdicts(String file, long total, boolean overdraft, Verdict expected)
            throws IOException {
        List<BankChecker.Audit> audits = new ArrayList<>();
        for (Line line : lines("elle-cli/jepsen/" + file)) {
            if (line.f().equals("read") && line.type().equals("ok")) {
                Map<String, Long> balances = new HashMap<>();
                ((Map<?, ?>) line.value()).forEach((account, held) -> balances.put(account.toString(), (Long) held));
                audits.add(new BankChecker.Audit(balances, line.toString()));
            }
        }
        assertThat(BankChecker.check(audits, total, overdraft).verdict()).isEqualTo(expected);
    }

    /** It has no reads, so some are put behind it. */
    @Test
    void counter_historyOfJepsen_allowsTheSumAndNothingElse() throws IOException {
        List<TimedCall<CounterChecker.Use>> adds = new CallPairer<CounterChecker.Use>((call, end) ->
                        end != null && end.type().equals("fail") ? null : new CounterChecker.Add((Long) call.value()))
                .calls(lines("elle-cli/jepsen/counter.edn"));
        long sum = adds.stream()
                .mapToLong(call -> ((CounterChecker.Add) call.action()).amount())
                .sum();
        assertThat(sum).isPositive();
        assertThat(withRead(adds, sum).verdict()).isEqualTo(Verdict.VALID);
        assertThat(withRead(adds, sum - 1).verdict()).isEqualTo(Verdict.INVALID);
        assertThat(withRead(adds, sum + 1).verdict()).isEqualTo(Verdict.INVALID);
    }

    private static CheckResult withRead(List<TimedCall<CounterChecker.Use>> adds, long value) {
        List<TimedCall<CounterChecker.Use>> calls = new ArrayList<>(adds);
        calls.add(new TimedCall<>(new CounterChecker.Read(value), Integer.MAX_VALUE, Integer.MAX_VALUE + 1L, "read"));
        return CounterChecker.check(calls);
    }

    @ParameterizedTest
    @CsvSource({"set.edn", "set_full.edn"})
    void set_historiesOfJepsen_sameVerdicts(String file) throws IOException {
        List<Operation> history = new ArrayList<>();
        Map<String, Integer> began = new HashMap<>();
        List<Line> lines = lines("elle-cli/jepsen/" + file);
        for (int at = 0; at < lines.size(); at++) {
            Line line = lines.get(at);
            if (line.type().equals("invoke")) {
                began.put(line.process(), at);
                continue;
            }
            boolean ok = line.type().equals("ok");
            Action action = line.f().equals("add")
                    ? new Action.Write("s/" + element(line.value()), element(line.value()))
                    : new Action.Scan("s/", Consistency.LINEARIZABLE);
            List<KeyVersion> found = new ArrayList<>();
            if (ok && line.f().equals("read")) {
                for (Object each : elements(line.value())) {
                    found.add(new KeyVersion("s/" + each, each.toString(), 1, 1, 1));
                }
            }
            history.add(new Operation(
                    history.size(),
                    0,
                    1,
                    action,
                    began.get(line.process()),
                    at,
                    ok ? Outcome.OK : Outcome.UNKNOWN,
                    ok ? new Response(1, true, found) : null,
                    ok ? null : line.type()));
        }
        assertThat(SetChecker.check(history, "s/", 0).problems()).isEmpty();
        assertThat(history).isNotEmpty();
    }

    /** Some sets are one of several, [key element]. */
    private static String element(Object value) {
        return value instanceof List<?> pair ? pair.get(1).toString() : String.valueOf(value);
    }

    private static List<?> elements(Object value) {
        List<?> list = (List<?>) value;
        return list.size() == 2 && list.get(1) instanceof List<?> inner ? inner : list;
    }

    @Test
    void mutex_historyOfKnossos_sameVerdict() throws IOException {
        CallPairer<String> callPairer =
                new CallPairer<>((call, end) -> end != null && end.type().equals("fail") ? null : call.f());
        SequentialModel<Boolean, String> mutex = new SequentialModel<>() {
            @Override
            public Boolean initial() {
                return false;
            }

            @Override
            public Boolean step(Boolean held, String what) {
                return held == what.equals("release") ? !held : null;
            }
        };
        assertThat(new LinearizabilitySearch<>(mutex, Duration.ofSeconds(20))
                        .judge(callPairer.calls(lines("knossos/mutex/bad/etcd.edn")))
                        .verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void multiRegister_historyOfKnossos_sameVerdict() throws IOException {
        CallPairer<List<?>> callPairer = new CallPairer<>((call, end) -> {
            if (end != null && end.type().equals("fail")) {
                return null;
            }
            return (List<?>) (end == null || end.type().equals("info") ? call : end).value();
        });
        SequentialModel<Map<Object, Object>, List<?>> registers = new SequentialModel<>() {
            @Override
            public Map<Object, Object> initial() {
                return Map.of(":x", 0L, ":y", 0L);
            }

            @Override
            public Map<Object, Object> step(Map<Object, Object> state, List<?> steps) {
                Map<Object, Object> after = new HashMap<>(state);
                for (Object each : steps) {
                    List<?> step = (List<?>) each;
                    if (step.get(0).equals(":write")) {
                        after.put(step.get(1), step.get(2));
                    } else if (step.get(2) != null && !step.get(2).equals(after.get(step.get(1)))) {
                        return null;
                    }
                }
                return after;
            }
        };
        assertThat(new LinearizabilitySearch<>(registers, Duration.ofSeconds(20))
                        .judge(callPairer.calls(lines("knossos/multi-register/good/multi-register.edn")))
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    private static List<Line> lines(String file) throws IOException {
        List<Line> lines = new ArrayList<>();
        for (Map<?, ?> map : EdnReader.maps(Files.readString(PublishedHistoryFiles.published(file)))) {
            lines.add(new Line(
                    String.valueOf(map.get(":process")),
                    ((String) map.get(":type")).substring(1),
                    ((String) map.get(":f")).substring(1),
                    map.get(":value")));
        }
        return lines;
    }
}
