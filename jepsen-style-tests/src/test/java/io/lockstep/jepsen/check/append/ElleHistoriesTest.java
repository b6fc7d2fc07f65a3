package io.lockstep.jepsen.check.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EdnReader;
import io.lockstep.jepsen.check.PublishedHistoryFiles;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.history.Outcome;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Histories that Elle has judged: the same verdicts, and for small ones the same names of what is wrong. */
@Tag("full")
final class ElleHistoriesTest {
    /** On a read of what nobody appended Elle gives up; that there are no dependencies at all is no anomaly here. */
    private static final String GIVES_UP = "error";

    private static final Set<String> NOT_NAMED_HERE = Set.of("empty-transaction-graph");

    @Test
    void checker_microHistories_sameNames() throws IOException {
        try (FileSystem own = PublishedHistoryFiles.own()) {
            Path folder = own.getPath("elle-micro");
            List<String> lines = Files.readAllLines(folder.resolve("expected.tsv"));
            assertThat(lines).hasSize(21);
            for (String line : lines.subList(1, lines.size())) {
                String[] cells = line.split("\t");
                Set<String> expected = Stream.of(
                                cells[2].replaceAll("[():]", "").split(" "))
                        .filter(name -> !name.isEmpty() && !NOT_NAMED_HERE.contains(name))
                        .collect(Collectors.toCollection(TreeSet::new));
                CheckResult result = judge(folder.resolve(cells[0]));
                Set<String> found = result.problems().stream()
                        .map(problem -> problem.substring(0, problem.indexOf(':')))
                        .collect(Collectors.toCollection(TreeSet::new));
                if (cells[1].equals(GIVES_UP)) {
                    assertThat(found).as(cells[0]).contains("phantom");
                } else {
                    assertThat(found).as("%s: %s", cells[0], result.problems()).isEqualTo(expected);
                }
            }
        }
    }

    @Test
    @Tag("soak")
    void checker_largerHistories_sameVerdicts() throws IOException {
        assertThat(judge(PublishedHistoryFiles.published("elle/huge-scc.edn")).verdict())
                .isEqualTo(Verdict.INVALID);
        assertThat(judge(PublishedHistoryFiles.published("elle/si-without-g-single.edn"))
                        .problems())
                .anyMatch(problem -> problem.startsWith("G2-item"));
        assertThat(judge(PublishedHistoryFiles.published("elle-cli/elle/paper-example.edn"))
                        .problems())
                .anyMatch(problem -> problem.startsWith("G-single-item"));
        assertThat(judge(PublishedHistoryFiles.published("elle-cli/elle/list-append-gh-30.edn"))
                        .problems())
                .anyMatch(problem -> problem.startsWith("G2-item"));
    }

    /** Registers that are written once each are lists with one element: who wrote them is not in these histories. */
    @Test
    @Tag("soak")
    void checker_registersWrittenOnce_sameVerdicts() throws IOException {
        List<Transaction> longFork = new ArrayList<>();
        for (String register : List.of("0", "1", "2")) {
            List<Transaction.Step> write = List.of(new Transaction.Append(register, "1"));
            longFork.add(new Transaction(0, 0, Outcome.UNKNOWN, write, "writer of " + register));
        }
        longFork.addAll(transactions(PublishedHistoryFiles.published("elle-cli/jepsen/long-fork.edn")));
        assertThat(AppendChecker.check(longFork).problems())
                .anyMatch(problem -> problem.startsWith("G-nonadjacent-item"));
        assertThat(AppendChecker.check(transactions(PublishedHistoryFiles.published("elle-cli/elle/rw-register.edn")))
                        .verdict())
                .isEqualTo(Verdict.INVALID);
    }

    private static CheckResult judge(Path file) throws IOException {
        return AppendChecker.check(transactions(file));
    }

    private static List<Transaction> transactions(Path file) throws IOException {
        Map<Object, Map<?, ?>> open = new HashMap<>();
        List<Transaction> transactions = new ArrayList<>();
        long moment = 0;
        Map<Object, Long> began = new HashMap<>();
        for (Map<?, ?> line : EdnReader.maps(Files.readString(file))) {
            moment++;
            Object process = line.get(":process");
            if (line.get(":type").equals(":invoke")) {
                open.put(process, line);
                began.put(process, moment);
                continue;
            }
            Map<?, ?> invocation = open.remove(process);
            if (invocation == null) {
                continue; // a fault
            }
            Outcome outcome = switch ((String) line.get(":type")) {
                case ":ok" -> Outcome.OK;
                case ":fail" -> Outcome.FAIL;
                default -> Outcome.UNKNOWN;
            };
            transactions.add(transaction(invocation, line, outcome, began.get(process), moment));
        }
        long end = moment;
        open.forEach(
                (process, line) -> transactions.add(transaction(line, line, Outcome.UNKNOWN, began.get(process), end)));
        return transactions;
    }

    private static Transaction transaction(Map<?, ?> begin, Map<?, ?> end, Outcome outcome, long from, long to) {
        List<Transaction.Step> steps = new ArrayList<>();
        for (Object each : (List<?>) (outcome == Outcome.OK ? end : begin).get(":value")) {
            List<?> step = (List<?>) each;
            String name = String.valueOf(step.get(1));
            if (!step.get(0).equals(":r")) {
                steps.add(new Transaction.Append(name, String.valueOf(step.get(2))));
            } else if (outcome == Outcome.OK) {
                Object found = step.get(2);
                List<?> elements = found instanceof List<?> list ? list : found == null ? List.of() : List.of(found);
                steps.add(new Transaction.Read(
                        name, elements.stream().map(String::valueOf).toList()));
            }
        }
        return new Transaction(from, to, outcome, steps, String.valueOf(end));
    }
}
