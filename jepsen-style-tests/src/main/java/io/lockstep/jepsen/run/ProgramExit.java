package io.lockstep.jepsen.run;

import java.util.List;
import java.util.OptionalInt;

/**
 * How one copy of the program, or the check, has ended.
 *
 * @param seconds the time of its end, since the program's start
 * @param code empty if it was killed at the time limit
 */
record ProgramExit(String name, double seconds, OptionalInt code, List<ProgramOutput.Line> lines) {
    boolean failed() {
        return code.orElse(1) != 0;
    }

    String describe() {
        return name
                + (code.isPresent() ? " exited with " + code.getAsInt() : " did not end within --time, and was killed");
    }

    /** Returns the last lines that are not blank. */
    List<String> lastLines(int count) {
        List<String> texts = lines.stream()
                .map(ProgramOutput.Line::text)
                .filter(text -> !text.isBlank())
                .toList();
        return texts.subList(Math.max(0, texts.size() - count), texts.size());
    }
}
