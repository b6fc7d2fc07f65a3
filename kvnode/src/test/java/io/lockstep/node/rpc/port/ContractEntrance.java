package io.lockstep.node.rpc.port;

/** The ways in which a call reaches the client port. */
enum ContractEntrance {
    /** gRPC, with a unary request of the KV service that arrives in one frame. */
    FAST_PATH,
    /** gRPC, with a stream or with a request of several frames. */
    GRPC_JAVA,
    JSON_HTTP1,
    JSON_HTTP2,
    WEB_SOCKET,
    IN_PROCESS;

    boolean isJson() {
        return this == JSON_HTTP1 || this == JSON_HTTP2 || this == WEB_SOCKET;
    }

    boolean isHttp2() {
        return this == FAST_PATH || this == GRPC_JAVA || this == JSON_HTTP2;
    }
}
