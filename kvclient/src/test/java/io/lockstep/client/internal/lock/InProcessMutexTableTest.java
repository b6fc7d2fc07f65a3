package io.lockstep.client.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class InProcessMutexTableTest {
    private static final ByteString NAME = ByteString.copyFromUtf8("name");

    @Test
    void name_thatNobodyHoldsOrAwaits_isForgotten() throws Exception {
        InProcessMutexTable mutexTable = new InProcessMutexTable();
        InProcessMutexTable.Gate gate = mutexTable.pass(NAME, 0, false);
        gate.reenter();
        FutureTask<InProcessMutexTable.Gate> other = new FutureTask<>(() -> mutexTable.pass(NAME, 1, true));
        new Thread(other).start();

        assertThat(other.get()).isNull();
        gate.exit();
        assertThat(mutexTable.ofThisThread(NAME)).isSameAs(gate);
        gate.exit();
        assertThat(mutexTable.size()).isZero();
    }
}
