package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A table of which options of a command exclude each other. A new option fails the test until it has a row, so its
 * author must go through its pairs.
 *
 * <pre>
 * --prefix      | --from-key: exclude each other
 * --from-key
 * --at 1h       | --rev: choose one | --limit --dry-run: no limit
 * --rev 7
 * </pre>
 *
 * A row starts with an option's longest name and a sample value. After each bar stands an option that is refused
 * together with it, any further words that the line needs, a colon and a blank, and a part of the reason. All other
 * pairs combine. Words have no blanks.
 */
public final class OptionPairs {
    private record Refusal(String option, List<String> other, String reason) {}

    private final List<String> start;
    private final Map<String, List<String>> samples = new LinkedHashMap<>();
    private final List<Refusal> refusals = new ArrayList<>();

    /** @param start the words of each line before the pair, such as {@code get greeting} */
    public OptionPairs(String start, String table) {
        this.start = words(start);
        table.lines().filter(row -> !row.isBlank()).forEach(this::read);
    }

    private void read(String row) {
        String[] cells = row.split("\\|", -1);
        List<String> sample = words(cells[0]);
        samples.put(sample.get(0), sample);
        for (int i = 1; i < cells.length; i++) {
            String[] parts = cells[i].split(": ", 2);
            refusals.add(new Refusal(sample.get(0), words(parts[0]), parts[1].strip()));
        }
    }

    /** Checks that each option, except those of the connection, has a row, and that the refused pairs are refused. */
    public void check(Path folder) {
        Console console = KvRun.in(folder).console();
        CommandSpec command =
                CommandTable.line(CommandTable.named(start), console).getCommandSpec();
        CommandSpec connection = command.mixins().get("connection");
        check(
                folder,
                command.options().stream()
                        .filter(option -> !option.usageHelp())
                        .map(OptionSpec::longestName)
                        .filter(name -> connection == null || connection.findOption(name) == null)
                        .toList());
    }

    /** Does the same for a command that reads its own options. No server is at the endpoint. */
    public void check(Path folder, Collection<String> options) {
        assertThat(samples.keySet()).as("the table's rows").containsExactlyInAnyOrderElementsOf(options);
        KvRun kv = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", "127.0.0.1:" + TestPortAllocator.take()), folder);
        SoftAssertions.assertSoftly(softly -> refusals.forEach(refusal -> {
            List<String> line = line(refusal.option(), refusal.other().get(0));
            line.addAll(refusal.other().subList(1, refusal.other().size()));
            KvRun.Result result = kv.run(line.toArray(String[]::new));
            softly.assertThat(result.exitCode()).as("%s", line).isEqualTo(CommandFailed.USAGE);
            softly.assertThat(result.err()).as("%s", line).contains(refusal.reason());
        }));
    }

    /** Returns a command line for each pair that is not refused, for a test that runs them. */
    public List<List<String>> combining() {
        List<String> options = List.copyOf(samples.keySet());
        return options.stream()
                .flatMap(one -> options.subList(options.indexOf(one) + 1, options.size()).stream()
                        .filter(other -> !refuses(one, other) && !refuses(other, one))
                        .map(other -> line(one, other)))
                .toList();
    }

    private boolean refuses(String one, String other) {
        return refusals.stream()
                .anyMatch(refusal ->
                        refusal.option().equals(one) && refusal.other().get(0).equals(other));
    }

    private List<String> line(String one, String other) {
        assertThat(samples).containsKey(other);
        List<String> line = new ArrayList<>(start);
        Stream.of(one, other).map(samples::get).forEach(line::addAll);
        return line;
    }

    private static List<String> words(String text) {
        return List.of(text.strip().split(" +"));
    }
}
