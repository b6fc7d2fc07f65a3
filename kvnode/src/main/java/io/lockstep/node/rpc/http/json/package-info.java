/**
 * Converts between the API's messages and etcd's JSON, and reads the headers that stand for gRPC's metadata. Runs on
 * the read pool, except that requests of streams are parsed on their event loop. Called by {@code rpc.http} and
 * {@code rpc.http.page}.
 */
@NullMarked
package io.lockstep.node.rpc.http.json;

import org.jspecify.annotations.NullMarked;
