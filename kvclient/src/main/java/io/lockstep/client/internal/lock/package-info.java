/**
 * Leases that are kept alive, and the locks, semaphores, elections, barriers and registered keys that are built on them.
 * The client's API package and the work queue call it from any thread, and the event loop runs their requests.
 */
@NullMarked
package io.lockstep.client.internal.lock;

import org.jspecify.annotations.NullMarked;
