package io.lockstep.harness.network;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.proto.write.WritesGrpc;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The message types of a method that works on keys or leases. Other methods, such as a log-in, are never decoded. */
record DecodedMethod(Message request, Message response) {
    /** Valid as any message. A transaction and a watch may have unknown fields only next to the last two. */
    private static final ByteString SAMPLE = ByteString.copyFromUtf8(
            "{\"header\":{\"revision\":1},\"key\":\"aw==\",\"compare\":[],\"create_request\":{}}");

    private static final Pattern GATEWAY_PATH =
            Pattern.compile("/v3(beta)?/(watch|(kv|lease|lock|election|writes)/.*)");

    /** By the path in gRPC, and by the last part of the gateway's path. */
    private static final Map<String, DecodedMethod> BY_NAME = Stream.of(
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor(),
                    WritesGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .flatMap(method -> Stream.of("/" + method.getFullMethodName(), name(method.getFullMethodName()))
                    .map(name -> Map.entry(name, of(method))))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private static DecodedMethod of(MethodDescriptor<?, ?> method) {
        return new DecodedMethod(
                GatewayJson.prototype(method.getRequestMarshaller()),
                GatewayJson.prototype(method.getResponseMarshaller()));
    }

    /**
     * Loads the descriptors of all messages, and the JSON parser. On a busy machine that takes seconds, which would
     * otherwise delay a client's first calls, and could cost it a lease.
     */
    static void warmUp() {
        for (DecodedMethod method : BY_NAME.values()) {
            for (Message prototype : List.of(method.request, method.response)) {
                GatewayJson.parse(SAMPLE, prototype, SAMPLE.size());
            }
        }
    }

    /** Finds a method by its path in gRPC or in the JSON gateway. */
    static Optional<DecodedMethod> at(String path) {
        return Optional.ofNullable(BY_NAME.get(GATEWAY_PATH.matcher(path).matches() ? name(path) : path));
    }

    /** The gateway writes names in lower case, and leaves out the word "lease". */
    private static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1)
                .toLowerCase(Locale.ROOT)
                .replaceFirst("^lease", "")
                .replace("compaction", "compact");
    }
}
