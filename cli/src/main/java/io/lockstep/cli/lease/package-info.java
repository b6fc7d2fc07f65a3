/**
 * The commands for leases, and for the locks and elections that are built on leases. They run on the command's thread,
 * and are created from the table in {@code CommandTable}.
 */
@NullMarked
package io.lockstep.cli.lease;

import org.jspecify.annotations.NullMarked;
