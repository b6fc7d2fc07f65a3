/**
 * The commands that read, write, watch, export and import keys. They run on the command's thread, and are created from
 * the table in {@code CommandTable}.
 */
@NullMarked
package io.lockstep.cli.keys;

import org.jspecify.annotations.NullMarked;
