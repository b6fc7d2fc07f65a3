package io.lockstep.harness.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What went wrong in one or more steps, such as injecting a fault or waiting for a cluster. The problems are in the
 * order of the steps, and the list is empty if every step worked.
 */
public record ProblemList(List<String> messages) {
    public static final ProblemList NONE = new ProblemList(List.of());

    /** A step on one node, which returns its problems. */
    public interface NodeStep {
        ProblemList on(int node) throws IOException;
    }

    public ProblemList {
        messages = List.copyOf(messages);
    }

    public static ProblemList of(String problem) {
        return new ProblemList(List.of(problem));
    }

    /** Returns an empty list if a step worked, and otherwise a list with this problem. */
    public static ProblemList unless(boolean worked, String problem) {
        return worked ? NONE : of(problem);
    }

    /** Runs a step on each node, in order. */
    public static ProblemList ofEach(List<Integer> nodes, NodeStep step) throws IOException {
        List<String> messages = new ArrayList<>();
        for (int node : nodes) {
            messages.addAll(step.on(node).messages());
        }
        return new ProblemList(messages);
    }

    public ProblemList and(ProblemList more) {
        return new ProblemList(
                Stream.concat(messages.stream(), more.messages.stream()).toList());
    }

    public ProblemList prefixed(String prefix) {
        return new ProblemList(
                messages.stream().map(message -> prefix + message).toList());
    }

    public boolean isEmpty() {
        return messages.isEmpty();
    }

    /** Returns the problems on one line, for a report. */
    public String describe() {
        return String.join("; ", messages);
    }
}
