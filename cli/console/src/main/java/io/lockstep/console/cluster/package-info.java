/**
 * Finds the members and sites, asks each member how it is, and keeps the history. Each {@code Probe} has its own thread
 * and client, so a member that hangs delays no other. {@code Survey} and {@code Problems} are pure functions of the
 * answers. Any thread may call {@code Monitor}.
 */
@NullMarked
package io.lockstep.console.cluster;

import org.jspecify.annotations.NullMarked;
