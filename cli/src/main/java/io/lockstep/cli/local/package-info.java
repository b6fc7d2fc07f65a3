/**
 * The commands that run a cluster on this machine, such as {@code kv up}, and the processes and files of that cluster.
 * A lock file keeps two commands from changing one cluster at the same time. It runs on Linux and macOS, and
 * {@code Processes} has the differences.
 */
@NullMarked
package io.lockstep.cli.local;

import org.jspecify.annotations.NullMarked;
