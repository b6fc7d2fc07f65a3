/**
 * Watches and observers, which continue at another member when their stream ends. The event loop owns the streams.
 */
@NullMarked
package io.lockstep.client.internal.stream;

import org.jspecify.annotations.NullMarked;
