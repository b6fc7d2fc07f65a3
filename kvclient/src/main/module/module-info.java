/**
 * The Java client. gRPC's jars are automatic modules, which can't require anything. Java would therefore leave out the
 * libraries of gRPC that are real modules, so this descriptor requires them on gRPC's behalf.
 */
module lockstep.kvclient {
    requires transitive lockstep.proto;
    requires transitive com.google.protobuf;
    requires transitive io.grpc;
    requires com.google.common;
    requires com.google.common.util.concurrent.internal;
    requires com.google.gson;
    requires io.netty.buffer;
    requires io.netty.codec.http2;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.handler.proxy;
    requires io.netty.transport;
    requires io.netty.transport.unix.common;

    // These are used if the application has them.
    requires static com.fasterxml.jackson.databind;
    requires static io.netty.transport.classes.epoll;
    requires static io.opentelemetry.api;
    requires static io.opentelemetry.context;
    requires static micrometer.core;
    requires static tools.jackson.databind;

    exports io.lockstep.client;
    exports io.lockstep.client.jackson;
    exports io.lockstep.client.jackson3;
    exports io.lockstep.client.micrometer;
    exports io.lockstep.client.opentelemetry;
}
