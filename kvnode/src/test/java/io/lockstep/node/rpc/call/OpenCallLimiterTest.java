package io.lockstep.node.rpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.Compare;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.TestCalls;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenCallLimiterTest {
    private final AdmissionControl admission = TestAdmission.control();
    private final OpenCallLimiter limiter = new OpenCallLimiter(1_000, admission);

    /** Returns null if the call is refused. */
    private Runnable begin(String user, int clientPort) {
        try {
            return limiter.begin(TestCalls.from(new InetSocketAddress(clientPort), user));
        } catch (RuntimeException refused) {
            return null;
        }
    }

    @Test
    void largeRequests_beyondTheirMemory_areRefusedAtOnce() {
        RpcCall call = RpcCall.beginStream();
        Budget.Permit all = limiter.holdBytes(call, Integer.MAX_VALUE);

        assertThatThrownBy(() -> limiter.holdBytes(call, Integer.MAX_VALUE)).isInstanceOf(RuntimeException.class);
        assertThat(TestAdmission.refusals(admission)).containsEntry("open_requests", 1L);
        assertThat(limiter.holdBytes(call, 100)).isNull();
        TxnRequest.Builder tinySteps = TxnRequest.newBuilder();
        tinySteps
                .addFailureBuilder()
                .getRequestTxnBuilder()
                .addAllCompare(Collections.nCopies(100, Compare.getDefaultInstance()));
        assertThatThrownBy(() -> limiter.holdRequest(call, tinySteps.build())).isInstanceOf(RuntimeException.class);
        all.release();
        assertThat(limiter.holdBytes(call, 1 << 20)).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"'', 4", "ann, 2000"})
    void calls_ofAFewConnectionsOrOneUser_leaveSpaceForOthers(String user, int connections) {
        List<Runnable> ends = IntStream.range(0, 2_000)
                .mapToObj(i -> begin(user, i % connections))
                .filter(Objects::nonNull)
                .toList();
        assertThat(limiter.open()).isEqualTo(ends.size()).isBetween(900, 999);
        assertThat(TestAdmission.refusals(admission)).containsEntry("open_calls", 2_000L - ends.size());
        assertThat(begin("", 9_999)).isNotNull();

        ends.forEach(Runnable::run);
        assertThat(limiter.open()).isEqualTo(1);
    }
}
