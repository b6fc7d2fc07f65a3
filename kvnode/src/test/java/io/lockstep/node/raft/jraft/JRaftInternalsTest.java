package io.lockstep.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;

class JRaftInternalsTest {
    record Renamed(Lock lock) {}

    record Retyped(Lock writeLock, String logManager) {}

    @Test
    void check_theJRaftOfTheBuild_passes() {
        assertThatCode(JRaftInternals::check).doesNotThrowAnyException();
    }

    @Test
    void field_missing_isNamedWithTheVersionToUse() {
        assertThatThrownBy(() -> new JRaftInternals(Renamed.class))
                .hasMessage("the JRaft on the class path lacks Renamed.writeLock of type Lock: use jraft-core 1.4.1");
    }

    @Test
    void field_ofAnotherType_isRefusedBeforeItsFirstUse() {
        assertThatThrownBy(() -> new JRaftInternals(Retyped.class))
                .hasMessageContaining("Retyped.logManager of type LogManager");
    }
}
