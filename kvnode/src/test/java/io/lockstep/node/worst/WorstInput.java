package io.lockstep.node.worst;

import java.util.stream.Stream;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * A script that prepares a member, and then measures one or more steps on it.
 *
 * @param startsNode whether the script runs a whole node, for which no memory has to be held back
 * @param onlyFullSize whether there is no scaled-down form, to save time
 */
record WorstInput(String name, boolean startsNode, boolean onlyFullSize, ThrowingConsumer<SmallestMember> script) {
    @FunctionalInterface
    interface ShapedScript {
        void run(SmallestMember member, Shape shape) throws Throwable;
    }

    static Stream<WorstInput> one(String name, ThrowingConsumer<SmallestMember> script) {
        return Stream.of(new WorstInput(name, false, false, script));
    }

    /** Returns an input for each of these shapes. Only the first also runs scaled down. */
    static Stream<WorstInput> shaped(String name, ShapedScript script, Shape... shapes) {
        return Stream.of(shapes)
                .map(shape -> new WorstInput(
                        name + "/" + shape, false, shape != shapes[0], member -> script.run(member, shape)));
    }

    WorstInput onNode() {
        return new WorstInput(name, true, onlyFullSize, script);
    }
}
