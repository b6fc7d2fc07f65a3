package io.lockstep.node.boot.process;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

class NativeHeapTrimmerTest {
    /** The name of the command is the JVM's: with another one memory would silently stay where it is. */
    @Test
    void command_isKnownToThisJvm() {
        assertThatCode(NativeHeapTrimmer::trimNow).doesNotThrowAnyException();
    }
}
