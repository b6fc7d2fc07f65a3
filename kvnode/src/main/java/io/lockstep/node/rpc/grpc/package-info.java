/**
 * The entrance for gRPC, and the frames of HTTP/2. grpc-java is the server. This is the client port's only package that may use the
 * internals of gRPC and HTTP/2, for the few things that go around it. Runs on each connection's event loop. Called by
 * {@code rpc.port}.
 */
@NullMarked
package io.lockstep.node.rpc.grpc;

import org.jspecify.annotations.NullMarked;
