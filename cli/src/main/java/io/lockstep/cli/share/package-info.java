/**
 * The commands for shared prefixes and their conflicts, and the parts of {@code kv site status}, {@code kv site verify}
 * and {@code kv lag} that concern them. They run on the command's thread.
 */
@NullMarked
package io.lockstep.cli.share;

import org.jspecify.annotations.NullMarked;
