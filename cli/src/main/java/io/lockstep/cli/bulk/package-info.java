/**
 * Writes many keys, for {@code kv import}, {@code kv undo} and {@code kv site replay}: checks beforehand that the cluster
 * accepts them, and packs them into transactions. It runs on the command's thread.
 */
@NullMarked
package io.lockstep.cli.bulk;

import org.jspecify.annotations.NullMarked;
