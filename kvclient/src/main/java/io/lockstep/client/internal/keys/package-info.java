/**
 * The parts of a keyspace: the direct backend with its prefix and session decorators, chunked scans, the children of
 * a prefix, the history of keys, and in-memory replicas. The client's API package and the recipes call it from any
 * thread.
 */
@NullMarked
package io.lockstep.client.internal.keys;

import org.jspecify.annotations.NullMarked;
