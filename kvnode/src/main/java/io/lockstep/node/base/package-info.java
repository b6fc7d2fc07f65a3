/**
 * Small parts that depend on no other package of the server: clocks, the names in a data directory, event loops, TLS
 * and the version. This package itself escapes text for a line of the log, and reads the jar's properties files. Any
 * package may call them. This is not an API.
 */
@NullMarked
package io.lockstep.node.base;

import org.jspecify.annotations.NullMarked;
