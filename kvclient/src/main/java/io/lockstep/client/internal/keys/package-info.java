/**
 * The parts of a keyspace: the direct port with its prefix and session decorators, chunked scans, and
 * replicas. The client's API package and the recipes call it from any thread.
 */
@NullMarked
package io.lockstep.client.internal.keys;

import org.jspecify.annotations.NullMarked;
