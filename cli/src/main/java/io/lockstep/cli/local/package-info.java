/**
 * The commands that run a cluster on this machine, such as {@code kv up}, and the processes and files of that cluster.
 * A lock file keeps two commands from changing one cluster at the same time. The package reads {@code /proc}, so it
 * needs Linux.
 */
@NullMarked
package io.lockstep.cli.local;

import org.jspecify.annotations.NullMarked;
