/**
 * The command {@code kv certs}, which creates certificates for development. It runs on one thread, and no other command
 * loads this package or Bouncy Castle.
 */
@NullMarked
package io.lockstep.cli.certs;

import org.jspecify.annotations.NullMarked;
