package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import org.junit.jupiter.api.Test;

class LeaseSharesTest {
    private final LeaseCountLimit limit = new LeaseCountLimit(1600);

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
}
