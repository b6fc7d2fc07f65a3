package io.lockstep.node.rpc;

import com.google.protobuf.Message;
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
import io.lockstep.proto.site.SitesGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** All methods of the API by their full names, with the code that serves them. */
public final class ServiceTable {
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
            HealthGrpc.getServiceDescriptor());

    private final Map<String, UnaryRpc<?, ?>> rpcs;
    private final Map<String, StreamRpc<?, ?>> streams;

    /** @param health the caller must also tick it */
    public ServiceTable(
            NodeServices services, RpcLimits limits, OpenCalls openCalls, Executor readPool, HealthService health) {
        Headers headers = new Headers(services);
        Authorization authorization = new Authorization(services);
        Reads reads = new Reads(
                services,
                headers,
                authorization,
                new ReadMetrics(services),
                openCalls,
                readPool,
                limits.reads().maxQueueWait());
        AckedWrites writes = new AckedWrites(services, headers, authorization);
        List<UnaryRpc<?, ?>> all = new ArrayList<>();
        RequestChecks checks = new RequestChecks(limits);
        all.addAll(new KvService(checks, reads, writes, services).rpcs());
        LeaseService leases = new LeaseService(writes, reads, headers, authorization, services);
        all.addAll(leases.rpcs());
        Queueing queues = new Queueing(
                checks,
                writes,
                reads,
                leases,
                new Queueing.Bounds(services.watches(), limits.requests().timeout()));
        ElectionService elections = new ElectionService(queues, services.watches(), headers);
        all.addAll(new LockService(queues).rpcs());
        all.addAll(elections.rpcs());
        all.addAll(new MaintenanceService(services, reads, writes).rpcs());
        all.addAll(new ClusterService(services, headers, reads, writes).rpcs());
        all.addAll(new AuthService(services, reads, writes).rpcs());
        all.addAll(new SitesService(services, reads, writes).rpcs());
        all.addAll(health.rpcs());
        List<StreamRpc<?, ?>> allStreams = new ArrayList<>();
        var resources = new RangeStreamService.Resources(
                readPool, openCalls, limits.calls().maxAnswerBytes());
        allStreams.add(new RangeStreamService(checks, reads, services, resources).rpc());
        allStreams.addAll(health.streams());
        allStreams.addAll(leases.streams());
        allStreams.addAll(elections.streams());
        allStreams.addAll(new SnapshotService(services.care()::openBackup, readPool).streams());
        allStreams.add(new WatchService(services.watches(), headers, authorization).rpc());
        rpcs = byName(all.stream()
                .<UnaryRpc<?, ?>>map(rpc -> authorized(rpc, authorization))
                .toList());
        streams = streamsByName(allStreams.stream()
                .<StreamRpc<?, ?>>map(stream -> authorized(stream, authorization))
                .toList());
    }

    /** Only these methods, for tests of the transports. */
    public ServiceTable(List<UnaryRpc<?, ?>> rpcs, List<StreamRpc<?, ?>> streams) {
        this.rpcs = byName(rpcs);
        this.streams = streamsByName(streams);
    }

    private static Map<String, UnaryRpc<?, ?>> byName(List<UnaryRpc<?, ?>> all) {
        return all.stream()
                .collect(Collectors.toUnmodifiableMap(rpc -> rpc.method().getFullMethodName(), Function.identity()));
    }

    private static Map<String, StreamRpc<?, ?>> streamsByName(List<StreamRpc<?, ?>> all) {
        return all.stream()
                .collect(Collectors.toUnmodifiableMap(rpc -> rpc.method().getFullMethodName(), Function.identity()));
    }

    /** A method without a rule is not served: see {@link AccessRule}. */
    private static <Q extends Message, R> UnaryRpc<Q, R> authorized(UnaryRpc<Q, R> rpc, Authorization authorization) {
        String name = rpc.method().getFullMethodName();
        AccessRule.of(name);
        return new UnaryRpc<>(
                rpc.method(),
                (request, call) -> authorization.admit(name, request, call, () -> rpc.handle(request, call)),
                rpc.mayAnswerInPieces());
    }

    private static <Q extends Message, R extends Message> StreamRpc<Q, R> authorized(
            StreamRpc<Q, R> stream, Authorization authorization) {
        String name = stream.method().getFullMethodName();
        AccessRule.of(name);
        return new StreamRpc<>(stream.method(), stream.maxOpenRequests(), call -> {
            authorization.open(name, call.opened());
            return new AuthorizedListener<>(name, stream.handler().open(call), call, authorization);
        });
    }

    /** The services of the API. */
    public List<ServiceDescriptor> services() {
        return API;
    }

    /** Null if there is no such method, or it is no stream. */
    public @Nullable StreamRpc<?, ?> findStream(String fullMethodName) {
        return streams.get(fullMethodName);
    }

    /** Null if there is no such method, or it is a stream. */
    public @Nullable UnaryRpc<?, ?> find(String fullMethodName) {
        return rpcs.get(fullMethodName);
    }
}
