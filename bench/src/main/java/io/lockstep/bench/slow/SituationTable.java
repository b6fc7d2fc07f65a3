package io.lockstep.bench.slow;

import io.lockstep.text.TextTable;
import java.util.List;
import java.util.stream.Stream;

/** The outcomes of the situations, side by side. The first system is judged; a second one is its peer. */
public final class SituationTable {
    private final TextTable table;
    private boolean allMet = true;

    public SituationTable(List<String> systems) {
        table = TextTable.ofWords(cells("situation", systems, "must be", "aim").toArray(String[]::new));
    }

    /** Adds a row with one outcome for each system, and returns its verdicts in words. */
    public String add(Situation situation, List<Outcome> outcomes) {
        Outcome own = outcomes.get(0);
        boolean met = own.verdict() == Outcome.Verdict.MET;
        allMet &= met;
        String must = situation.requirement + ": " + (met ? "met" : own.verdict());
        String aim = situation.aim.judge(
                own.value(), outcomes.size() > 1 ? outcomes.get(1).value() : Double.NaN);
        List<String> texts = outcomes.stream()
                .map(each -> each.verdict() == Outcome.Verdict.FAILED ? "FAILED" : each.text())
                .toList();
        table.row(cells(situation.label(), texts, must, aim).toArray());
        return "must be: " + must + "; aim: " + aim;
    }

    private static Stream<String> cells(String situation, List<String> systems, String must, String aim) {
        return Stream.of(List.of(situation), systems, List.of(must, aim)).flatMap(List::stream);
    }

    public TextTable text() {
        return table;
    }

    public boolean allMet() {
        return allMet;
    }
}
