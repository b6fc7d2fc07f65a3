package io.lockstep.jepsen.nemesis;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What went wrong while a fault was injected or undone, in order. The list is empty if every step had its effect. A
 * single step reports success as an empty string, so empty strings are dropped.
 */
record ProblemList(List<String> messages) {
    static final ProblemList NONE = new ProblemList(List.of());

    /** A step on one node, which returns an empty string or its problem. */
    interface NodeStep {
        String on(int node) throws IOException;
    }

    ProblemList {
        messages = messages.stream().filter(message -> !message.isEmpty()).toList();
    }

    static ProblemList of(String... messages) {
        return new ProblemList(List.of(messages));
    }

    /** Runs a step on each node, in order. */
    static ProblemList ofEach(List<Integer> nodes, NodeStep step) throws IOException {
        List<String> messages = new ArrayList<>();
        for (int node : nodes) {
            messages.add(step.on(node));
        }
        return new ProblemList(messages);
    }

    /** Runs a phase of a fault. If it throws, the exception's message is the problem. */
    static ProblemList attempt(Fault.Phase phase) {
        try {
            return phase.run();
        } catch (IOException | RuntimeException e) {
            return of(String.valueOf(e.getMessage()));
        }
    }

    ProblemList and(String... more) {
        return and(of(more));
    }

    ProblemList and(ProblemList more) {
        return new ProblemList(
                Stream.concat(messages.stream(), more.messages.stream()).toList());
    }

    ProblemList prefixed(String prefix) {
        return new ProblemList(
                messages.stream().map(message -> prefix + message).toList());
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    /** Returns the problems on one line, for a report. */
    String describe() {
        return String.join("; ", messages);
    }
}
