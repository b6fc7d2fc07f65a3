package io.lockstep.node.worst;

import java.util.stream.Stream;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * A script that prepares a member, and then measures one or more steps on it.
 *
 * @param startsNode whether the script runs a whole node, for which no memory has to be held back
 */
record WorstInput(String name, boolean startsNode, ThrowingConsumer<SmallestMember> script) {
    @FunctionalInterface
    interface ShapedScript {
        void run(SmallestMember member, Shape shape) throws Throwable;
    }

    static Stream<WorstInput> one(String name, ThrowingConsumer<SmallestMember> script) {
        return Stream.of(new WorstInput(name, false, script));
    }

    /** Returns an input for each of these shapes. */
    static Stream<WorstInput> shaped(String name, ShapedScript script, Shape... shapes) {
        return Stream.of(shapes).flatMap(shape -> one(name + "/" + shape, member -> script.run(member, shape)));
    }

    WorstInput onNode() {
        return new WorstInput(name, true, script);
    }
}
