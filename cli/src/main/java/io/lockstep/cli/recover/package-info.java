/**
 * {@code kv recover}: finds out which recovery is needed, and asks for confirmation first. It runs on the command's
 * thread, and is created from the table in {@code CommandTable}.
 */
@NullMarked
package io.lockstep.cli.recover;

import org.jspecify.annotations.NullMarked;
