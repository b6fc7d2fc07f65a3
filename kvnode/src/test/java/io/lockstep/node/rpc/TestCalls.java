package io.lockstep.node.rpc;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.response.ResponseMemory;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The parts of a call, for tests that call a service without a port. */
public final class TestCalls {
    private TestCalls() {}

    public static RpcCall from(SocketAddress client, @Nullable String token) {
        RpcCall.Support tokenIsUser = new RpcCall.Support(call -> Optional.ofNullable(token), null, null);
        return new RpcCall(
                Caller.at(client, new Credentials(token, null)), tokenIsUser, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    public static RpcCall withMemory(Caller caller, ResponseMemory.Reservation memory) {
        return new RpcCall(
                caller, new RpcCall.Support(call -> Optional.empty(), memory, null), Long.MAX_VALUE, Long.MAX_VALUE);
    }

    public static ResponseMemory memory(RpcLimits limits, AdmissionControl admission) {
        return new ResponseMemory(
                limits.reads().budgetOf(limits.calls().maxResponseBytes()),
                admission,
                slowClients(admission),
                Optional::empty);
    }

    public static SlowClients slowClients(AdmissionControl admission) {
        Duration minute = Duration.ofMinutes(1);
        return new SlowClients(new SlowClients.Timeouts(minute, minute, minute, minute, minute), admission);
    }

    public static UnaryRpc<?, ?> unary(RpcMethodTable table, String name) {
        return (UnaryRpc<?, ?>) rpc(table, name);
    }

    public static RpcDefinition rpc(RpcMethodTable table, String name) {
        return table.rpcs().stream()
                .filter(rpc -> rpc.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
