package io.lockstep.node.rpc.call;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.node.base.admission.SlowClients;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.metrics.RpcMetrics;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.rpc.response.ResponseMemory;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Starts the calls of all entrances, and owns the parts that they share. Any thread may call; one thread ticks. */
public final class Calls {
    /** A method with its counters. Entrances pass messages on without knowing their types. */
    public record Method(RpcDefinition rpc, RpcMetrics.ForMethod metrics) {
        @SuppressWarnings("unchecked") // Only the method's own marshallers and handler make and take its messages.
        public MethodDescriptor<Message, Object> descriptor() {
            return (MethodDescriptor<Message, Object>) rpc.method();
        }

        public boolean takesOneRequest() {
            return rpc.method().getType().clientSendsOneMessage();
        }
    }

    final CallAdmissionChecks checks;
    final OpenCallLimiter openCalls;
    final OpenStreamTracker openStreams;
    final ResponseMemory memory;
    final SlowClients slowClients;
    final StreamBuffers buffers = new StreamBuffers();
    final Function<RpcCall, Optional<String>> userLookup;
    final long limitNanos;
    private final List<Method> methods;

    public Calls(NodeServices node, RpcMethodTable table, RpcLimits limits, SlowClients slowClients) {
        this.slowClients = slowClients;
        userLookup = new Authorization(node)::user;
        limitNanos = limits.requests().timeout().toNanos();
        openCalls = new OpenCallLimiter(limits.calls().maxOpen(), node.admission());
        openStreams = new OpenStreamTracker(node, limits);
        checks = new CallAdmissionChecks(node, openStreams::isElectionOverdue);
        memory = new ResponseMemory(
                limits.reads().budgetOf(limits.calls().maxResponseBytes()),
                node.admission(),
                slowClients,
                node.spooler()::waitingForSpace);
        slowClients.measure(SlowClients.Kind.REQUEST, () -> SlowClients.Shortage.of(openCalls.isCrowded() ? 1 : 0));
        slowClients.measure(
                SlowClients.Kind.FIRST_REQUEST, () -> SlowClients.Shortage.of(openStreams.isCrowded() ? 1 : 0));
        RpcMetrics metrics = new RpcMetrics(node.metrics());
        methods = table.rpcs().stream()
                .map(rpc -> new Method(rpc, metrics.of(rpc.method())))
                .toList();
        NodeStatusMetrics.register(node, openCalls, openStreams, memory);
    }

    public List<Method> methods() {
        return methods;
    }

    /** Returns a call that has not started, so that the entrance can keep it before the call uses the exchange. */
    public Call newCall(Method method, Exchange exchange) {
        return new Call(this, method, exchange);
    }

    public SlowClients slowClients() {
        return slowClients;
    }

    public OpenStreamTracker openStreams() {
        return openStreams;
    }
}
