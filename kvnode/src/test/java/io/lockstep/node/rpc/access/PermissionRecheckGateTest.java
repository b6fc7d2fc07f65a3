package io.lockstep.node.rpc.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.state.auth.KnownUsers;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PermissionRecheckGateTest {
    @AutoClose
    private final FakeNode node = new FakeNode();

    private final Authorization authorization = new Authorization(node.services());

    private CompletableFuture<Void> keepAlive(int clientPort) {
        Caller caller = Caller.at(new InetSocketAddress(clientPort), new Credentials("unknown", null));
        RpcCall call = new RpcCall(caller, RpcCall.Support.NONE, Long.MAX_VALUE, Long.MAX_VALUE);
        return authorization.renew(call, 7);
    }

    @Test
    void deniedRequests_ofOneConnection_areBoundedAndLeaveSpace() {
        node.permissions = KnownUsers.at(7, "ann", "hash");
        node.silent = true;
        for (int i = 0; i < PermissionRecheckGate.MAX_WAITING; i++) {
            keepAlive(1);
        }
        assertThatThrownBy(() -> keepAlive(1).getNow(null)).hasMessageContaining(KvError.TOO_MANY_REQUESTS.text());
        assertThat(keepAlive(2)).isNotDone();

        node.unanswered.forEach(wait -> wait.complete(null));
        assertThat(keepAlive(1)).isNotDone();
    }
}
