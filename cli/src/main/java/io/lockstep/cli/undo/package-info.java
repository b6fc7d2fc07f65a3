/**
 * {@code kv undo}: compares the keys at two revisions, shows the difference, and writes the old values back. It is only a
 * client, and runs on the command's thread.
 */
@NullMarked
package io.lockstep.cli.undo;

import org.jspecify.annotations.NullMarked;
