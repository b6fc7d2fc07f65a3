package io.lockstep.node.rpc.grpc;

import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates between HTTP/2's headers and gRPC's metadata and status. */
final class GrpcHeaders {
    static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");

    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString GRPC_PROTO = AsciiString.cached("application/grpc+proto");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString OK = AsciiString.cached("0");

    /** The headers that gRPC or the HTTP handlers check or act on. */
    private static final Set<AsciiString> CHECKED = Set.of(
            HttpHeaderNames.CONTENT_TYPE,
            HttpHeaderNames.CONNECTION,
            HttpHeaderNames.HOST,
            HttpHeaderNames.ORIGIN,
            AsciiString.cached("grpc-encoding"));

    static final Http2Headers RESPONSE = response(List.of());

    private static final Http2Headers SUCCESS = ReadOnlyHttp2Headers.trailers(false, STATUS, OK);

    private GrpcHeaders() {}

    /**
     * Returns the metadata of an ordinary request; null if the headers have anything that gRPC would check or act on.
     */
    static @Nullable Metadata metadata(Http2Headers request) {
        if (!HttpMethod.POST.asciiName().contentEquals(request.method())) {
            return null;
        }
        byte[][] namesAndValues = new byte[2 * request.size()][];
        int used = 0;
        boolean isGrpc = false;
        for (Map.Entry<CharSequence, CharSequence> header : request) {
            AsciiString name = AsciiString.of(header.getKey());
            if (Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(name)) {
                continue;
            }
            AsciiString value = AsciiString.of(header.getValue());
            if (name.equals(HttpHeaderNames.CONTENT_TYPE) && (value.equals(GRPC) || value.equals(GRPC_PROTO))) {
                isGrpc = true;
            } else if (CHECKED.contains(name)) {
                return null;
            } else {
                namesAndValues[used++] = bytes(name);
                namesAndValues[used++] = bytes(value);
            }
        }
        return isGrpc ? InternalMetadata.newMetadata(used / 2, namesAndValues) : null;
    }

    static boolean isGrpc(Http2Headers request) {
        CharSequence type = request.get(HttpHeaderNames.CONTENT_TYPE);
        return type != null && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length());
    }

    /** Returns the size of the headers as HTTP/2 counts it, with 32 bytes for each. */
    static int sizeBytes(Http2Headers headers) {
        int bytes = 0;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            bytes += header.getKey().length() + header.getValue().length() + 32;
        }
        return bytes;
    }

    private static byte[] bytes(AsciiString text) {
        return text.isEntireArrayUsed() ? text.array() : text.toByteArray();
    }

    /** Returns the trailers for a call whose response headers have been sent. */
    static Http2Headers trailers(Status status, Map<String, String> more) {
        return status.isOk() && more.isEmpty()
                ? SUCCESS
                : ReadOnlyHttp2Headers.trailers(false, ending(status, more).toArray(new AsciiString[0]));
    }

    /** Returns the combined headers and trailers that end a call without a response. */
    static Http2Headers trailersOnly(Status status, Map<String, String> more) {
        return response(ending(status, more));
    }

    private static Http2Headers response(List<AsciiString> more) {
        List<AsciiString> all = new ArrayList<>(List.of(HttpHeaderNames.CONTENT_TYPE, GRPC));
        all.addAll(more);
        return ReadOnlyHttp2Headers.serverHeaders(
                false, HttpResponseStatus.OK.codeAsText(), all.toArray(new AsciiString[0]));
    }

    private static List<AsciiString> ending(Status status, Map<String, String> more) {
        List<AsciiString> all = new ArrayList<>();
        all.add(STATUS);
        all.add(
                status.isOk()
                        ? OK
                        : AsciiString.of(Integer.toString(status.getCode().value())));
        String description = status.getDescription();
        if (description != null) {
            // gRPC's metadata key escapes the characters that a header can't hold.
            Metadata message = new Metadata();
            message.put(InternalStatus.MESSAGE_KEY, description);
            for (byte[] nameOrValue : InternalMetadata.serialize(message)) {
                all.add(new AsciiString(nameOrValue, false));
            }
        }
        more.forEach((name, value) -> {
            all.add(AsciiString.of(name));
            all.add(AsciiString.of(value));
        });
        return all;
    }
}
