package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.KVGrpc;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.JsonPaths;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.UnaryRpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ClientServicesFactoryTest {
    @AutoClose
    private final FakeNode node = new FakeNode();

    private final RpcMethodTable table =
            ClientServicesFactory.table(node.services(), TestLimits.DEFAULTS, Runnable::run, node.health());

    @Test
    void methodWithoutRow_failsAndSaysWhatToAdd() {
        List<RpcDefinition> rows = table.rpcs().stream()
                .filter(rpc -> !rpc.name().equals("etcdserverpb.KV/Put"))
                .toList();

        assertThatThrownBy(new RpcMethodTable(rows)::requireComplete)
                .hasMessageStartingWith("etcdserverpb.KV/Put has no row: add a UnaryRpc or StreamRpc to rpcs()");
    }

    @Test
    void rowOfAnUnlistedService_failsAndSaysWhatToAdd() {
        var method = KVGrpc.getPutMethod().toBuilder()
                .setFullMethodName("new.Service/Put")
                .build();
        List<RpcDefinition> rows = new ArrayList<>(table.rpcs());
        rows.add(new UnaryRpc<>(
                method, AccessRule.ROOT, JsonPaths.NO_JSON, (request, call) -> new CompletableFuture<>()));

        assertThatThrownBy(new RpcMethodTable(rows)::requireComplete)
                .hasMessage("new.Service/Put has a row but is not served: add its service to RpcMethodTable.API");
    }

    @Test
    void jsonPaths_eachBelongsToOneMethod() {
        assertThat(table.rpcs().stream().flatMap(rpc -> rpc.json().paths().stream()))
                .doesNotHaveDuplicates();
    }

    @Test
    void openMethods_areThoseForLoggingInAndHealth() {
        assertThat(table.rpcs().stream()
                        .filter(rpc -> rpc.access() == AccessRule.OPEN)
                        .map(RpcDefinition::name))
                .containsExactlyInAnyOrder(
                        "etcdserverpb.Auth/Authenticate",
                        "etcdserverpb.Auth/AuthStatus",
                        "grpc.health.v1.Health/Check",
                        "grpc.health.v1.Health/Watch");
    }
}
