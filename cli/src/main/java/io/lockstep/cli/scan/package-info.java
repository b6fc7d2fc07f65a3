/**
 * Reads more keys, changes or leases than fit into one response, piece by piece. The commands that export, copy and
 * compare data call it from their own thread.
 */
@NullMarked
package io.lockstep.cli.scan;

import org.jspecify.annotations.NullMarked;
