/**
 * {@code kv node}: what a node needs as a process of its own, and must not do inside an application. It runs on the
 * main thread.
 */
@NullMarked
package io.lockstep.node.boot.process;

import org.jspecify.annotations.NullMarked;
