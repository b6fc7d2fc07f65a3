package io.lockstep.harness.network;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.proto.write.WritesGrpc;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The message types of a method that works on keys or leases. Other methods, such as a log-in, are never decoded. */
record DecodedMethod(Message request, Message answer) {
    /** By the last part of the path in lower case. The gateway leaves out the word "lease". */
    private static final Map<String, DecodedMethod> BY_NAME = Stream.of(
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor(),
                    WritesGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toUnmodifiableMap(method -> name(method.getFullMethodName()), DecodedMethod::of));

    private static DecodedMethod of(MethodDescriptor<?, ?> method) {
        return new DecodedMethod(
                GatewayJson.prototype(method.getRequestMarshaller()),
                GatewayJson.prototype(method.getResponseMarshaller()));
    }

    /** Finds a method by its path in gRPC or in the JSON gateway. */
    static Optional<DecodedMethod> at(String path) {
        boolean decoded = !path.contains("/auth/") && !path.contains("/cluster/");
        return decoded ? Optional.ofNullable(BY_NAME.get(name(path))) : Optional.empty();
    }

    private static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1)
                .toLowerCase(Locale.ROOT)
                .replaceFirst("^lease", "")
                .replace("compaction", "compact");
    }
}
