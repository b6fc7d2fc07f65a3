/**
 * The settings of a node. A program that embeds a node starts with {@link NodeConfig#embedded} and passes it the
 * immutable records of this package, which validate their values. {@code kv node} builds the same records from flags,
 * variables and a file, using the table in {@link Settings}. Settings are read once, on the thread that starts the
 * node.
 */
@NullMarked
package io.lockstep.node.config;

import org.jspecify.annotations.NullMarked;
