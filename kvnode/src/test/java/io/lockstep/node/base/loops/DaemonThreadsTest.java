package io.lockstep.node.base.loops;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class DaemonThreadsTest {
    @Test
    void loggingFailure_taskThrows_logsItAndReturns() {
        Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
        RuntimeException bug = new IllegalStateException();

        DaemonThreads.loggingFailure(new SubstituteLogger("test", logged, false), "a tick failed", () -> {
                    throw bug;
                })
                .run();

        assertThat(logged).extracting(SubstituteLoggingEvent::getThrowable).containsExactly(bug);
    }
}
