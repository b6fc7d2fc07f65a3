package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.proto.log.BatchedWrite;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.NumberedBatch;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseSharesTest {
    private final LeaseCountLimit limit = new LeaseCountLimit(
            () -> new MemberHeaps(new MemberHeaps.Heap("self", 1600 * 512, 8L << 30, true), List.of()), () -> 0);

    /** Returns the number of leases at which the user is rejected. */
    private int leak(String user, int leases) {
        RpcCall call = RpcCall.beginStream();
        call.setVerifiedUser(user);
        for (int count = leases; ; count++) {
            try {
                limit.admit(count, call);
            } catch (KvException.Rejected full) {
                return count;
            }
        }
    }

    @Test
    void userThatLeaksLeases_leavesSomeForOthers_andIsServedAgainOnceTheyEnd() {
        assertThat(leak("ann", 0)).isEqualTo(1550);
        assertThat(leak("ann", 1550)).isEqualTo(1550);
        assertThat(leak("bob", 1550)).isEqualTo(1575);
        assertThat(leak("ann", 1400)).isEqualTo(1550);
    }

    @Test
    void batch_countsEachGrant_andASharedLeaseOnce() {
        NumberedBatch.Builder batch = NumberedBatch.newBuilder();
        for (int id = 1; id <= 3; id++) {
            batch.addWritesBuilder().getCommandBuilder().getLeaseGrantBuilder().setID(id);
            batch.addWritesBuilder().getCommandBuilder().getTtlLeaseBuilder().setID(9);
            batch.addWrites(BatchedWrite.getDefaultInstance());
        }
        assertThat(LeaseCountLimit.grantsOf(Command.newBuilder().setBatch(batch)))
                .isEqualTo(4);
    }
}
