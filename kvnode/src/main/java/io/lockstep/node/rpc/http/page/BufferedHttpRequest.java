package io.lockstep.node.rpc.http.page;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Map;

/** A complete HTTP request, copied out of netty's buffers. */
public record BufferedHttpRequest(HttpMethod method, RequestTarget target, HttpHeaders headers, ByteString body) {
    public String path() {
        return target.path();
    }

    Map<String, List<String>> query() {
        return target.query();
    }
}
