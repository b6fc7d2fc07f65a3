package io.lockstep.cli.walk;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An action at one machine. Its text is such as "set-back a". */
record Step(Action action, String at) {
    /** Reads a text such as "crash a, promote b". */
    static List<Step> parse(String text) {
        return Stream.of(text.split(","))
                .filter(step -> !step.isBlank())
                .map(step -> step.strip().split(" "))
                .map(words -> new Step(
                        Action.valueOf(words[0].toUpperCase(Locale.ROOT).replace('-', '_')), words[1]))
                .toList();
    }

    static String text(List<Step> steps) {
        return steps.stream().map(Step::toString).collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return action.name().toLowerCase(Locale.ROOT).replace('_', '-') + " " + at;
    }
}
