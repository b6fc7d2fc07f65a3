package io.lockstep.harness.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What went wrong while a fault was injected or undone, in order. The list is empty if every step had its effect. A
 * single step reports success as an empty string, so empty strings are dropped.
 */
public record ProblemList(List<String> messages) {
    public static final ProblemList NONE = new ProblemList(List.of());

    /** A step on one node, which returns an empty string or its problem. */
    public interface NodeStep {
        String on(int node) throws IOException;
    }

    public ProblemList {
        messages = messages.stream().filter(message -> !message.isEmpty()).toList();
    }

    public static ProblemList of(String... messages) {
        return new ProblemList(List.of(messages));
    }

    /** Runs a step on each node, in order. */
    public static ProblemList ofEach(List<Integer> nodes, NodeStep step) throws IOException {
        List<String> messages = new ArrayList<>();
        for (int node : nodes) {
            messages.add(step.on(node));
        }
        return new ProblemList(messages);
    }

    public ProblemList and(String... more) {
        return and(of(more));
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
