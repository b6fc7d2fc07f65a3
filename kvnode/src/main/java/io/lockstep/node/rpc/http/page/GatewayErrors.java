package io.lockstep.node.rpc.http.page;

import com.google.gson.JsonObject;
import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.stream.Stream;

/**
 * Converts a gRPC status to an HTTP status and a JSON body. etcd's own releases and Debian's builds use different JSON
 * for errors, and clients exist for both, so each error has the fields of both forms.
 */
public final class GatewayErrors {
    private GatewayErrors() {}

    public static HttpEndpointResponse answer(Status status) {
        JsonObject error = new JsonObject();
        error.addProperty("error", text(status));
        addStatus(error, status);
        // Clients and proxies retry a request after a status of 500, and would execute this one again.
        boolean happened = status.getCode() == Status.Code.UNKNOWN
                && Stream.of(KvError.ANSWER_LOST, KvError.PREVIOUS_VALUES_LOST, KvError.ANSWER_GONE)
                        .anyMatch(lost -> text(status).startsWith(lost.text()));
        return HttpEndpointResponse.json(
                happened ? HttpResponseStatus.GONE : httpStatus(status.getCode()), error.toString());
    }

    /** Returns the last line of a stream that has failed. */
    public static String line(Status status) {
        HttpResponseStatus http = httpStatus(status.getCode());
        JsonObject error = new JsonObject();
        error.addProperty("grpc_code", status.getCode().value());
        error.addProperty("http_code", http.code());
        error.addProperty("http_status", http.reasonPhrase());
        addStatus(error, status);
        JsonObject line = new JsonObject();
        line.add("error", error);
        return line.toString();
    }

    private static void addStatus(JsonObject error, Status status) {
        error.addProperty("code", status.getCode().value());
        error.addProperty("message", text(status));
    }

    private static String text(Status status) {
        return status.getDescription() == null ? "" : status.getDescription();
    }

    public static HttpResponseStatus httpStatus(Status.Code code) {
        return switch (code) {
            case OK -> HttpResponseStatus.OK;
            case CANCELLED -> HttpResponseStatus.REQUEST_TIMEOUT;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }
}
