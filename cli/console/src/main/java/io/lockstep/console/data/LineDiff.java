package io.lockstep.console.data;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares two values line by line. */
final class LineDiff {
    private static final int CONTEXT_LINES = 2;
    private static final int CONTEXT_CHARS = 40;
    private static final int MAX_SHOWN_LINES = 200;
    private static final int MAX_LINE_CHARS = 1_000;

    /**
     * A comparison takes quadratic time, so it covers only this many lines from the first difference. Later lines count
     * as replaced.
     */
    private static final int MAX_COMPARED_LINES = 2_000;

    private LineDiff() {}

    /** Returns lines that start with {@code -}, {@code +}, a space if they are unchanged, or {@code …} for a remark. */
    static List<String> between(ByteString before, ByteString after) {
        if (before.equals(after)) {
            return List.of("… the value is the same");
        }
        List<String> old = lines(before, true);
        List<String> now = lines(after, true);
        return old.equals(now) ? between(lines(before, false), lines(after, false)) : between(old, now);
    }

    /** Returns the start of a difference, which is small enough for a page of the history. */
    static List<String> abridged(List<String> lines) {
        return Stream.concat(
                        lines.stream().limit(MAX_SHOWN_LINES).map(line -> DisplayBytes.shortened(line, MAX_LINE_CHARS)),
                        lines.size() > MAX_SHOWN_LINES ? Stream.of("… further differences are not shown") : Stream.of())
                .toList();
    }

    private static List<String> lines(ByteString value, boolean indented) {
        Optional<String> json = indented ? JsonPrettyPrinter.of(value) : Optional.empty();
        return value.isEmpty()
                ? List.of()
                : List.of(json.orElseGet(() -> DisplayBytes.text(value)).split("\n", -1));
    }

    private static List<String> between(List<String> old, List<String> now) {
        int shorter = Math.min(old.size(), now.size());
        int head = Math.max(0, Arrays.mismatch(old.toArray(), now.toArray()));
        int tail = 0;
        while (head + tail < shorter && old.get(old.size() - 1 - tail).equals(now.get(now.size() - 1 - tail))) {
            tail++;
        }
        List<String> shown = new ArrayList<>();
        add(shown, " ", old.subList(Math.max(0, head - CONTEXT_LINES), head));
        int oldEnd = Math.min(old.size() - tail, head + MAX_COMPARED_LINES);
        int nowEnd = Math.min(now.size() - tail, head + MAX_COMPARED_LINES);
        for (AbstractDelta<String> delta : DiffUtils.diff(old.subList(head, oldEnd), now.subList(head, nowEnd), true)
                .getDeltas()) {
            add(shown, delta.getSource().getLines(), delta.getTarget().getLines());
        }
        add(shown, old.subList(oldEnd, old.size() - tail), now.subList(nowEnd, now.size() - tail));
        add(shown, " ", old.subList(old.size() - tail, Math.min(old.size(), old.size() - tail + CONTEXT_LINES)));
        return List.copyOf(shown);
    }

    private static void add(List<String> shown, List<String> old, List<String> now) {
        if (!old.equals(now)) {
            add(shown, "-", changedParts(old, now));
            add(shown, "+", changedParts(now, old));
        } else if (old.size() <= 2 * CONTEXT_LINES + 1) {
            add(shown, " ", old);
        } else {
            add(shown, " ", old.subList(0, CONTEXT_LINES));
            shown.add("… " + (old.size() - 2 * CONTEXT_LINES) + " equal lines");
            add(shown, " ", old.subList(old.size() - CONTEXT_LINES, old.size()));
        }
    }

    private static void add(List<String> shown, String mark, List<String> lines) {
        lines.forEach(line -> shown.add(mark + " " + line));
    }

    private static List<String> changedParts(List<String> lines, List<String> others) {
        return IntStream.range(0, lines.size())
                .mapToObj(i -> i < others.size() ? changedPart(lines.get(i), others.get(i)) : lines.get(i))
                .toList();
    }

    /** Leaves out the start and the end that two long lines have in common, so that a reader finds the change. */
    private static String changedPart(String line, String other) {
        int shorter = Math.min(line.length(), other.length());
        if (shorter < MAX_LINE_CHARS) {
            return line;
        }
        int head = Math.max(0, Arrays.mismatch(line.toCharArray(), other.toCharArray()));
        int tail = 0;
        while (head + tail < shorter
                && line.charAt(line.length() - 1 - tail) == other.charAt(other.length() - 1 - tail)) {
            tail++;
        }
        return (head > CONTEXT_CHARS ? "…" : "")
                + line.substring(Math.max(0, head - CONTEXT_CHARS), line.length() - Math.max(0, tail - CONTEXT_CHARS))
                + (tail > CONTEXT_CHARS ? "…" : "");
    }
}
