/**
 * The Java client. Start with {@link io.lockstep.client.KvClient} and its {@link io.lockstep.client.Keyspace}. Any
 * thread may call it. The client's own event loop does the network I/O and decides about retries; your code runs on
 * other threads. The client speaks the etcd v3 API, so it works with any server of that API.
 */
@NullMarked
package io.lockstep.client;

import org.jspecify.annotations.NullMarked;
