/**
 * Reads a settings file into names and values: YAML, flat or with etcd's sections, or Java properties. Only {@code
 * config} uses this package, on the thread that starts the node.
 */
@NullMarked
package io.lockstep.node.config.file;

import org.jspecify.annotations.NullMarked;
