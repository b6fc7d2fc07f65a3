package io.lockstep.node;

import static io.lockstep.node.Interleavings.explore;
import static io.lockstep.node.Interleavings.inParallel;
import static io.lockstep.node.Interleavings.require;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If Lincheck does not instrument a test's classes, as with a new JDK or a new release, every other such test passes. */
@Tag("full")
@Tag("lincheck")
class InterleavingsLincheckTest {
    private static final class Counter {
        private int count;

        void increment() {
            count++;
        }
    }

    @Test
    void lostUpdate_isFound() {
        assertThatThrownBy(() -> explore(() -> {
                    Counter counter = new Counter();
                    return inParallel(counter::increment, counter::increment)
                            .then(() -> require(counter.count == 2, "an update is lost"));
                }))
                .hasMessageContaining("an update is lost");
    }
}
