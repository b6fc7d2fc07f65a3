package io.lockstep.harness.network;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.Write;
import io.lockstep.proto.write.WriteResult;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The first change of a key that a call has made, judged by its request and its response.
 *
 * @param key empty if the call was too large to decode
 * @param numbered whether the client may repeat the call until its deadline, without the program noticing
 */
public record ExecutedWrite(String operation, String key, boolean numbered) {
    private static final int GRPC_PREFIX_BYTES = 5;
    private static final Pattern JSON_KEY = Pattern.compile("\"key\"\\s*:\\s*\"([A-Za-z0-9+/=]+)\"");
    private static final Pattern JSON_TXN_WRITE = Pattern.compile("(?i)\"request_?(put|delete)");

    static Optional<ExecutedWrite> ofGrpc(String path, ByteString framedRequest, ByteString framedResponse) {
        ByteString request = framedRequest.substring(Math.min(GRPC_PREFIX_BYTES, framedRequest.size()));
        ByteString response = framedResponse.substring(Math.min(GRPC_PREFIX_BYTES, framedResponse.size()));
        try {
            return switch (path) {
                case "/etcdserverpb.KV/Put" ->
                    of("put", PutRequest.parseFrom(request).getKey());
                case "/etcdserverpb.KV/DeleteRange" ->
                    ofDeletion(DeleteRangeRequest.parseFrom(request), DeleteRangeResponse.parseFrom(response));
                case "/etcdserverpb.KV/Txn" -> ofTxn(TxnRequest.parseFrom(request), TxnResponse.parseFrom(response));
                case "/lockstep.write.v1.Writes/Add" ->
                    of("add", AddRequest.parseFrom(request).getKey());
                case "/lockstep.write.v1.Writes/Batch" ->
                    ofBatch(BatchRequest.parseFrom(request), BatchResponse.parseFrom(response));
                default -> Optional.empty();
            };
        } catch (InvalidProtocolBufferException truncatedOrCompressed) {
            return Optional.of(new ExecutedWrite("write", "", path.endsWith("/Batch")));
        }
    }

    private static Optional<ExecutedWrite> of(String operation, ByteString key) {
        return Optional.of(new ExecutedWrite(operation, key.toStringUtf8(), false));
    }

    private static Optional<ExecutedWrite> ofDeletion(DeleteRangeRequest request, DeleteRangeResponse response) {
        return response.getDeleted() > 0 ? of("delete", request.getKey()) : Optional.empty();
    }

    private static Optional<ExecutedWrite> ofTxn(TxnRequest request, TxnResponse response) {
        List<RequestOp> executed = response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
        return first(executed, response.getResponsesList(), ExecutedWrite::ofStep);
    }

    private static Optional<ExecutedWrite> ofStep(RequestOp request, ResponseOp response) {
        return switch (response.getResponseCase()) {
            case RESPONSE_PUT -> of("put", request.getRequestPut().getKey());
            case RESPONSE_DELETE_RANGE ->
                ofDeletion(request.getRequestDeleteRange(), response.getResponseDeleteRange());
            case RESPONSE_TXN -> ofTxn(request.getRequestTxn(), response.getResponseTxn());
            case RESPONSE_RANGE, RESPONSE_NOT_SET -> Optional.empty();
        };
    }

    private static Optional<ExecutedWrite> ofBatch(BatchRequest request, BatchResponse response) {
        return first(request.getWritesList(), response.getResultsList(), ExecutedWrite::ofNumbered)
                .map(write -> new ExecutedWrite(write.operation, write.key, true));
    }

    private static Optional<ExecutedWrite> ofNumbered(Write write, WriteResult result) {
        return switch (result.getResponseCase()) {
            case PUT -> of("put", write.getPut().getKey());
            case DELETE_RANGE -> ofDeletion(write.getDeleteRange(), result.getDeleteRange());
            case TXN -> ofTxn(write.getTxn(), result.getTxn());
            case ADD -> of("add", (write.hasAdd() ? write.getAdd() : write.getAddWithTtl()).getKey());
            case LEASE_GRANT, LEASE_REVOKE, REJECTED, UNANSWERED, RESPONSE_NOT_SET -> Optional.empty();
        };
    }

    private static <Q, A> Optional<ExecutedWrite> first(
            List<Q> requests, List<A> responses, BiFunction<Q, A, Optional<ExecutedWrite>> change) {
        return IntStream.range(0, Math.min(requests.size(), responses.size()))
                .mapToObj(at -> change.apply(requests.get(at), responses.get(at)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    static Optional<ExecutedWrite> ofJson(String path, String request, String response) {
        String method = path.substring(path.lastIndexOf('/') + 1);
        String deletion = response.contains("\"deleted\"") ? "delete" : "";
        String operation = switch (method) {
            case "put", "add" -> method;
            case "batch" -> "write";
            case "deleterange" -> deletion;
            case "txn" -> response.contains("\"response_put\"") ? "put" : deletion;
            default -> "";
        };
        return operation.isEmpty()
                ? Optional.empty()
                : Optional.of(new ExecutedWrite(operation, jsonKey(request), method.equals("batch")));
    }

    private static String jsonKey(String request) {
        Matcher step = JSON_TXN_WRITE.matcher(request);
        Matcher key = JSON_KEY.matcher(request);
        try {
            return key.find(step.find() ? step.start() : 0)
                    ? new String(Base64.getDecoder().decode(key.group(1)), StandardCharsets.UTF_8)
                    : "";
        } catch (IllegalArgumentException notBase64) {
            return "";
        }
    }
}
