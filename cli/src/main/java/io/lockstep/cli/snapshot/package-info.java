/**
 * The commands that write backups: from a running member, from a data directory, or from an etcd. They run on the
 * command's thread, and are created from the table in {@code CommandTable}.
 */
@NullMarked
package io.lockstep.cli.snapshot;

import org.jspecify.annotations.NullMarked;
