package io.lockstep.node.rpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.proto.history.HistoryGrpc;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.write.WritesGrpc;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The definitions of all API methods, by their full names. */
public final class RpcMethodTable {
    private static final List<ServiceDescriptor> API = List.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(),
            LockGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor(),
            SitesGrpc.getServiceDescriptor(),
            SharesGrpc.getServiceDescriptor(),
            WritesGrpc.getServiceDescriptor(),
            HistoryGrpc.getServiceDescriptor(),
            HealthGrpc.getServiceDescriptor());

    private final Map<String, RpcDefinition> byName;

    /** Accepts any subset of the API, so that tests of the transports can serve methods of their own. */
    public RpcMethodTable(List<RpcDefinition> rpcs) {
        byName = rpcs.stream().collect(Collectors.toUnmodifiableMap(RpcDefinition::name, Function.identity()));
    }

    /** @throws IllegalStateException unless the table has exactly the methods of the API's services */
    public RpcMethodTable requireComplete() {
        List<String> methods =
                methodsOfApi().map(MethodDescriptor::getFullMethodName).toList();
        for (String method : methods) {
            if (!byName.containsKey(method)) {
                throw new IllegalStateException(
                        method
                                + " has no row: add a UnaryRpc or StreamRpc to rpcs() of its service, and list a new service in ClientServicesFactory");
            }
        }
        for (String row : byName.keySet()) {
            if (!methods.contains(row)) {
                throw new IllegalStateException(
                        row + " has a row but is not served: add its service to RpcMethodTable.API");
            }
        }
        return this;
    }

    public static Stream<MethodDescriptor<?, ?>> methodsOfApi() {
        return API.stream().flatMap(service -> service.getMethods().stream());
    }

    /** Returns the method's generated descriptor, whose marshallers know the types of its messages. */
    public static MethodDescriptor<?, ?> generated(String fullMethodName) {
        return methodsOfApi()
                .filter(method -> method.getFullMethodName().equals(fullMethodName))
                .findFirst()
                .orElseThrow();
    }

    public List<RpcDefinition> rpcs() {
        return List.copyOf(byName.values());
    }
}
