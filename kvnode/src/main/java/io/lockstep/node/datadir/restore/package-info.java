/**
 * Inspects, builds and restores backups without a running node, for {@code kv snapshot}. All work is done on the
 * caller's thread.
 */
@NullMarked
package io.lockstep.node.datadir.restore;

import org.jspecify.annotations.NullMarked;
