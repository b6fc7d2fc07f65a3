/**
 * Reads a settings file into names and values. The file is YAML, flat or with etcd's sections. Only {@code config}
 * uses this package, on the thread that starts the node.
 */
@NullMarked
package io.lockstep.node.config.file;

import org.jspecify.annotations.NullMarked;
