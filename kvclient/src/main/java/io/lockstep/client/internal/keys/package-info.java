/**
 * What a keyspace is made of: the port with its two decorators, long lists, and replicas. Only the API package calls it.
 */
@NullMarked
package io.lockstep.client.internal.keys;

import org.jspecify.annotations.NullMarked;
